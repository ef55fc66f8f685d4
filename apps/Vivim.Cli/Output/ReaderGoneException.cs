namespace Vivim.Cli.Output;

/// <summary>
/// Nobody reads the output any more. That is no failure, and nobody is told; the exit code is <see cref="ExitCodes.ReaderGone"/>.
/// </summary>
public sealed class ReaderGoneException : Exception;

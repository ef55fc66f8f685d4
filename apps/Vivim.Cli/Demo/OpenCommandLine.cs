using Vivim.Cli.Keys;

namespace Vivim.Cli.Demo;

/// <summary>Makes a command line with keys and outputs of its own.</summary>
/// <returns>Runs arguments, and gives their exit code.</returns>
internal delegate Func<IReadOnlyList<string>, CancellationToken, Task<int>> OpenCommandLine(
    KeyStore keys, TextWriter output, TextWriter error);

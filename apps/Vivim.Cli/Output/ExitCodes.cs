namespace Vivim.Cli.Output;

/// <summary>How a command ends.</summary>
public static class ExitCodes
{
    /// <summary>Done as asked.</summary>
    public const int Success = 0;

    /// <summary>Refused or failed; standard error says why.</summary>
    public const int Failure = 1;

    /// <summary>The command line itself is wrong.</summary>
    public const int Usage = 2;

    /// <summary>Nobody read the output any more: what a shell says of a program that has ended by SIGPIPE.</summary>
    public const int ReaderGone = 141;
}

namespace Vivim.Protocol;

/// <summary>The names of log lines that programs search for. The names are stable, but the text after a name may change.</summary>
public static class LogEvents
{
    /// <summary>A node has proof that a validator has signed two different votes for one step.</summary>
    public const string DoubleSigning = "DOUBLE_SIGNING";
}

namespace Vivim.Protocol;

/// <summary>Names of log lines that programs look for. The sentence after a name may change, the name does not.</summary>
public static class LogEvents
{
    /// <summary>A node has proof that a validator has signed two different votes for one step.</summary>
    public const string DoubleSigning = "DOUBLE_SIGNING";
}

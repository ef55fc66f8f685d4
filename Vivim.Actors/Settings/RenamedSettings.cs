namespace Vivim.Actors.Settings;

/// <summary>The former names of settings. They still work, with a warning.</summary>
internal static class RenamedSettings
{
    /// <summary>Each pair matches whole segments of a key, at any position.</summary>
    private static readonly (string Former, string Present)[] Renames =
    [
        ("workers.txpool", "workers.pool"),
        ("workers.blockmaker", "workers.block-maker"),
        ("workers.statesync", "workers.state-sync"),
        ("max-memory", "max-memory-bytes"),
        ("max-cpu", "max-cpu-percent"),
        ("retry.jitter", "retry.jitter-percent"),
        ("ledger.history-memory", "ledger.history-bytes"),
        ("state-sync.every", "state-sync.every-heights"),
        ("state-sync.least-ahead", "state-sync.least-ahead-heights"),
        ("grpc.max-message-size", "limits.max-message-bytes"),
        ("grpc.max-connections", "limits.max-connections"),
        ("grpc.max-streams-per-connection", "limits.max-streams-per-connection"),
    ];

    /// <summary>Every former spelling of a key, including a spelling that an operator has renamed only in part.</summary>
    public static IEnumerable<string> FormerKeys(string key)
    {
        HashSet<string> spellings = [$".{key}."];
        foreach (var (former, present) in Renames)
            spellings.UnionWith([.. spellings.Select(text => text.Replace($".{present}.", $".{former}.", StringComparison.Ordinal))]);
        return spellings.Select(text => text.Trim('.')).Where(text => text != key);
    }
}

using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Agents.Ai.Dialects;
using Vivim.Agents.Ai.Tables;
using Vivim.Agents.Forms.V1;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Ai.Keys;

/// <summary>Locks the keys that a restore brings back: they may have been revoked, rotated or spent since.</summary>
internal static class RestoredKeys
{
    private const string Reason = "it was restored, and awaits `vivim keys unlock`";

    /// <summary>Locks all keys once in a restored folder. Call it before the keys' region starts.</summary>
    public static void LockIfRestored(PartContext node, SqlDatabase database, ILogger log)
    {
        if (node.Folder.ReadRestoreId() is not { } restore) return;

        // A copied ai.db or a dump may be stale too, and a restored folder has lost the marks that would show it.
        // In a running cluster, the other nodes still have theirs.
        database.Transact(sql =>
        {
            if (RestoreTable.TryAdd(sql, restore) && node.IsFounder) LockAll(sql, log);
        });
    }

    /// <summary>Locks all keys. Their versions stay, so that surviving marks still reveal every lost change.</summary>
    public static void LockAll(Sql sql, ILogger log) => KeyTable.Rewrite(sql, stored =>
    {
        var record = KeyRecord.Parser.ParseFrom(stored);
        var key = record.Key;
        // The embedded model has no secret and costs nothing.
        if (key.Name == EmbeddedModel.Name || key.RevokedReason.Length > 0) return null;
        if (key.LockedReason.Contains(Reason, StringComparison.Ordinal)) return null;

        key.LockedReason = key.LockedReason.Length == 0 ? Reason : $"{key.LockedReason}; {Reason}";
        log.LogWarning(
            "the restored API key {Key} is locked: check whether it was revoked, rotated or spent since, and unlock it",
            key.Name);
        return record.ToByteArray();
    });
}

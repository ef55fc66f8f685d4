using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Agents.Budgets;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Providers;
using Vivim.Agents.Tables;
using Vivim.Storage.Tables;

namespace Vivim.Agents.Keys;

/// <summary>Locks the keys that a restore brings back: they may have been revoked, rotated or spent since.</summary>
internal static class RestoredKeys
{
    /// <summary>Imports a backup's tables with all keys locked. Call it before the keys' region starts.</summary>
    public static void Import(PartContext node, SqlDatabase database, KeyWitness witness, ILogger log)
    {
        node.ImportRestored(AiData.Export, database, sql => Lock(sql, _ => true, log));
        // A copied ai.db or a dump may be stale too, and a restored folder has lost the marks that would show it.
        if (node.Folder.IsRestored && node.IsFounder) database.Transact(sql => Lock(sql, name => !witness.HasSeen(name), log));
    }

    /// <summary>The versions stay as they are, so that surviving marks still reveal every lost change.</summary>
    private static void Lock(Sql sql, Func<string, bool> isSuspect, ILogger log) => KeyTable.Rewrite(sql, stored =>
    {
        var record = KeyRecord.Parser.ParseFrom(stored);
        var key = record.Key;
        // The embedded model has no secret and costs nothing.
        if (key.Name == EmbeddedModel.Name || key.RevokedReason.Length > 0) return null;
        if (key.AwaitsConfirmation() || !isSuspect(key.Name)) return null;

        key.LockedReason = key.LockedReason.Length == 0
            ? KeyRules.RestoredReason
            : $"{KeyRules.RestoredReason}; before that, {key.LockedReason}";
        log.LogWarning("the API key {Key} is locked: {Reason}", key.Name, key.LockedReason);
        return record.ToByteArray();
    });
}

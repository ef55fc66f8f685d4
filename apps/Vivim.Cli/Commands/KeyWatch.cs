using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Cli.Commands;

/// <summary>
/// Warns of the devices and key operations that this machine has not made, since they may be a thief's
/// (docs/spec/keys.md). Every command that uses a person's key repeats the warnings, until <c>vivim id confirm</c>.
/// </summary>
internal static class KeyWatch
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    private static readonly ErrorReason[] SignsOfTheft =
        [ErrorReason.NotAPerson, ErrorReason.SignerNotAuthorized, ErrorReason.AccountDeleted];

    public static Command Confirm(CommandRunner vivim) => vivim.Act(
        new Command("confirm", "Say that the new devices and key operations are yours, which ends their warnings"),
        async (person, context, cancellationToken) =>
        {
            var changes = await ListChangesAsync(context.Client, person.Did, cancellationToken);
            var known = new KnownChanges(context.Keys, person.Did);
            var names = known.Read();
            var confirmed = changes.Where(change => !change.IsAmong(names)).Select(change => change.Name).ToList();
            known.Add(confirmed);
            context.Terminal.Show(new { confirmed }, ("confirmed", confirmed.Count > 0 ? confirmed : "nothing is new"));
        });

    /// <summary>Runs a command's body, and then warns. That includes a failed one, whose cause may be the theft.</summary>
    public static async Task<int> WarnAfterAsync(CommandBody body, CommandContext context, CancellationToken cancellationToken)
    {
        int exitCode;
        try
        {
            exitCode = await body(context, cancellationToken);
        }
        catch (VivimException e) when (Array.Exists(SignsOfTheft, reason => reason.Name == e.Reason))
        {
            await WarnAsync(context, cancellationToken);
            throw;
        }

        await WarnAsync(context, cancellationToken);
        return exitCode;
    }

    private static async Task WarnAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (!context.HasClient || context.IsOffline || context.UsedKey is not { } key) return;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        try
        {
            if (await FindOwnerAsync(context, key, limit.Token) is not { } person) return;
            var changes = await ListChangesAsync(context.Client, person, limit.Token);
            var known = new KnownChanges(context.Keys, person);
            if (!known.HasBegun) known.Begin(ListEarlier(changes, key).Select(change => change.Name));
            var names = known.Read();
            foreach (var change in changes.Where(change => !change.IsAmong(names) && change.Name != $"{Did.OfKey(key)}"))
            {
                context.Terminal.WarnOfEffect($"{change.Warning}. If it was you: vivim id confirm");
            }
        }
        catch (Exception e) when (e is VivimException or OperationCanceledException or MalformedException or FormatException
            or InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // The command's own result stands, and the next command looks again.
        }
    }

    /// <summary>A key from another machine is remembered now, since the chain forgets it once a thief has replaced it.</summary>
    private static async Task<Did?> FindOwnerAsync(CommandContext context, PublicKey key, CancellationToken cancellationToken)
    {
        if (context.Keys.IdentityOf(key) is { } known) return known;
        var found = await context.People.TryResolveAsync(Did.OfKey(key), context.Client, cancellationToken);
        if (found is { } person) context.Keys.Remember(key, person);
        return found;
    }

    /// <summary>At the first look, all counts as known, except an open operation that has put this key or its recovery code out.</summary>
    private static IEnumerable<Change> ListEarlier(List<Change> changes, PublicKey key) =>
        changes.Where(change => change.IsSuspectFor?.Invoke(key) != true);

    private static async Task<List<Change>> ListChangesAsync(VivimClient client, Did person, CancellationToken cancellationToken)
    {
        var identity = await client.GetIdentityAsync(person, cancellationToken);
        if (await client.GetKeyHistoryAsync(person, genesis: null, cancellationToken) is not { } history) return [];
        List<Change> changes =
        [
            .. history.Entries.Where(entry => entry is { Number: > 0, UndoneBy: 0 }).Select(entry => Describe(entry, history)),
            .. identity.Devices.Select(device => new Change(
                device.Key,
                $"the device {device.Key} was added elsewhere (see: vivim device list). If not by you, your signing key is stolen; "
                + "replace it, which removes all devices: vivim id recover NEW-KEY --recovery FILE")),
        ];
        if (identity.Deletion is { } deletion && history.TimeMs <= deletion.OpenUntilMs)
        {
            var warning = $"your account was deleted. To undo that {DescribeWindow(deletion.OpenUntilMs, history)}: "
                + "vivim id recover NEW-KEY --recovery FILE";
            changes.Add(new Change(KnownChanges.NameOfDeletion(deletion.Height), warning) { IsSuspectFor = _ => true });
        }

        return changes;
    }

    private static Change Describe(KeyLogEntry entry, KeyHistory history)
    {
        var what = history.ReplacesRecoveryKey(entry) ? "your recovery code" : "your keys";
        var remedy = entry.IsOpen(history.TimeMs)
            ? $"undo it {DescribeWindow(entry.OpenUntilMs, history)}: vivim id undo NEW-KEY --recovery FILE"
            : "nothing can undo it; if your code still works, run at once: vivim id recover NEW-KEY --recovery FILE --new-recovery FILE";
        var warning = $"key operation {entry.Number} replaced {what} elsewhere, at {UtcTime.Of(entry.TimeMs)}. If not by you, {remedy}";
        return new Change(KnownChanges.NameOf(entry), warning)
        {
            FormerName = KnownChanges.FormerNameOf(entry),
            IsSuspectFor = key => entry.IsOpen(history.TimeMs)
                && history.PreviousOf(entry).Keys.SigningKey == key
                && (entry.Keys.SigningKey != key || history.ReplacesRecoveryKey(entry)),
        };
    }

    private static string DescribeWindow(long openUntilMs, KeyHistory history)
    {
        var left = TimeSpan.FromMilliseconds(openUntilMs - history.TimeMs);
        return $"within {(long)left.TotalHours} h {left.Minutes} min";
    }

    private sealed record Change(string Name, string Warning)
    {
        /// <summary>Whether the holder of a key must hear of it, even without an earlier look.</summary>
        public Func<PublicKey, bool>? IsSuspectFor { get; init; }

        public string? FormerName { get; init; }

        public bool IsAmong(HashSet<string> names) =>
            names.Contains(Name) || (FormerName is { } former && names.Contains(former));
    }
}

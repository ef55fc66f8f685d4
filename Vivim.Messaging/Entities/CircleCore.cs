using Vivim.Messaging.Tables;
using Vivim.Messaging.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Messaging.Entities;

/// <summary>
/// Orders one circle's log at its home, or copies it at another operator. It admits one commit per epoch.
/// </summary>
internal sealed class CircleCore(
    string circle, LogPosition storedPosition, Roster? storedRoster, IEnumerable<SourceRow> sources, long maxArchiveBytes)
{
    /// <summary>How many installations a circle remembers: twice its leaves.</summary>
    public const int MaxSources = 2_000;

    private readonly Dictionary<string, SourceRow> sources = sources.ToDictionary(
        row => row.Source, StringComparer.Ordinal);
    private LogPosition position = storedPosition;
    private Roster? roster = storedRoster;
    private CircleCommit? commit;

    /// <summary>
    /// The lowest sequence of a moment. Sequences follow the clock, so that a home which was restored from a backup
    /// gives out none that devices have read past.
    /// </summary>
    public static ulong SequenceAt(long timeMs) => (ulong)Math.Max(timeMs, 0) * 1_000;

    /// <returns>The sequence of the appended entry, or the head of the replica.</returns>
    /// <exception cref="CallRefusedException">Nothing has changed.</exception>
    public ulong Handle(CircleCommand command, long nowMs)
    {
        if (roster is not null && roster.Terms.Home != command.Home) throw RefuseHome();
        return command.Replicate is { } slice ? Replicate(command, slice) : Append(command, nowMs);
    }

    /// <summary>The last sequence of the log.</summary>
    public ulong Head => position.Head;

    /// <summary>Returns the changes since the last call, or null.</summary>
    public CircleCommit? TakeCommit()
    {
        var taken = commit;
        commit = null;
        taken?.Position = position;
        return taken;
    }

    private static CallRefusedException RefuseHome() => ErrorReason.CircleUnknown.Because("the circle has another home");

    private ulong Append(CircleCommand command, long nowMs)
    {
        var entry = CircleEntry.Decode(command.Append);
        var source = entry.Source;
        if (sources.TryGetValue(source, out var last) && entry.Body.Counter <= last.Counter)
        {
            return last.EntryId == entry.Id.ToString() ? last.Sequence : throw ErrorReason.EntryReplayed.Because();
        }

        var next = RosterCore.Apply(roster, entry);
        if (next.Terms.Home != command.Home) throw RefuseHome();
        if (entry.Body.Packet is { } packet && packet.Epoch != position.Epoch)
        {
            throw ErrorReason.CircleConflict.Because("another commit has ended the epoch");
        }

        // A full archive must still let new devices in.
        var maxBytes = entry.Body.Grant is null ? maxArchiveBytes : 2 * maxArchiveBytes;
        if (next.Terms.Kind == CircleKind.Archive && position.Bytes + entry.Message.CalculateSize() > maxBytes)
        {
            throw ErrorReason.MessageQuotaExceeded.Because($"your archive is full: it has {position.Bytes} bytes");
        }

        var sequence = Math.Max(position.Head + 1, SequenceAt(nowMs));
        Record(entry, sequence, next, command);
        Remember(new SourceRow(source, entry.Body.Counter, entry.Id.ToString(), sequence));
        return sequence;
    }

    private ulong Replicate(CircleCommand command, LogSlice slice)
    {
        if (slice.After > position.Head || slice.Through <= position.Head) return position.Head;
        foreach (var logged in slice.Entries.Where(logged => logged.Sequence > position.Head))
        {
            var entry = CircleEntry.Decode(logged.Entry);
            var next = roster is null ? RosterCore.Apply(null, entry) : FollowHome(roster, entry);
            if (next.Terms.Home != command.Home) throw RefuseHome();
            Record(entry, logged.Sequence, next, command);
        }

        if (roster is null) return 0;
        BeginCommit();
        position = position with { Head = slice.Through, Epoch = slice.HasEpoch ? slice.Epoch : position.Epoch };
        return position.Head;
    }

    /// <summary>A replica keeps even what breaks the rules, as after a restore of the home. Devices refuse it.</summary>
    private static Roster FollowHome(Roster roster, CircleEntry entry)
    {
        try
        {
            return RosterCore.Apply(roster, entry);
        }
        catch (CallRefusedException)
        {
            return roster;
        }
    }

    private CircleCommit BeginCommit() => commit ??= new CircleCommit(circle, position.Head);

    private void Record(CircleEntry entry, ulong sequence, Roster next, CircleCommand command)
    {
        var changes = BeginCommit();
        var body = entry.Body;
        var kept = next.Terms.Kind switch
        {
            CircleKind.Archive => EntryClass.Archive,
            CircleKind.Notices => EntryClass.Notice,
            _ => EntryClass.Packet,
        };
        if (body.Notice is { Replaces: > 0 } notice && notice.Replaces < sequence)
        {
            changes.Replaced.Add((notice.Replaces, body.Sender));
        }

        changes.Entries.Add(new EntryRow(
            sequence,
            body.Sender,
            entry.ChangesRoster ? EntryClass.Roster : kept,
            body.Grant is null ? "" : string.Join(' ', body.Grant.Persons),
            body.ExpiresMs,
            command.Blocked.Contains(body.Sender),
            entry.Message));
        if (!ReferenceEquals(next, roster))
        {
            changes.Roster = next;
            changes.Members.AddRange(CompareMembers(next, body.Sender, sequence));
            roster = next;
        }

        if (body.Grant is { } grant && next.Terms.Kind == CircleKind.Friends)
        {
            changes.Members.AddRange(
                grant.Persons.Select(person => (MemberEffect.Add, new MemberRow(person, next.Creator, sequence, 0))));
        }

        position = new LogPosition(
            sequence, entry.BeginsEpoch ? sequence : position.Epoch, position.Bytes + entry.Message.CalculateSize());
    }

    private IEnumerable<(MemberEffect, MemberRow)> CompareMembers(Roster next, string sender, ulong sequence)
    {
        var before = roster?.Members.ToDictionary(member => member.Person, member => member.Role) ?? [];
        foreach (var member in next.Members)
        {
            var hasJoined = member.Role >= CircleRole.Member;
            if (before.Remove(member.Person, out var role) && hasJoined == (role >= CircleRole.Member)) continue;
            var other = next.Terms.Kind.IsPair() ? next.PeerOf(member.Person) : sender;
            var row = new MemberRow(member.Person, other, hasJoined ? sequence : 0, 0) { Invited = hasJoined ? 0 : sequence };
            yield return (role == CircleRole.Invited ? MemberEffect.Join : MemberEffect.Replace, row);
        }

        foreach (var person in before.Keys) yield return (MemberEffect.End, new MemberRow(person, sender, 0, sequence));
    }

    private void Remember(SourceRow row)
    {
        sources[row.Source] = row;
        BeginCommit().Sources[row.Source] = row;
        if (sources.Count > MaxSources) sources.Remove(sources.Values.MinBy(one => one.Sequence)!.Source);
    }
}

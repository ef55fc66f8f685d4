using Google.Protobuf;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Arrivals;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Entities;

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

    /// <summary>No entry was restored after this sequence.</summary>
    private ulong lastRestored = storedPosition.Head;

    /// <summary>
    /// The lowest sequence of a moment. Sequences follow the clock, so that a home which was restored from a backup
    /// gives out none that devices have read past.
    /// </summary>
    public static ulong SequenceAt(long timeMs) => (ulong)Math.Max(timeMs, 0) * 1_000;

    /// <summary>The Unix milliseconds at which a sequence was given out.</summary>
    public static long GetTimeMs(ulong sequence) => (long)(sequence / 1_000);

    /// <returns>The sequence of the last appended entry, or the head of the replica.</returns>
    /// <exception cref="CallRefusedException">Nothing has changed.</exception>
    public ulong Handle(CircleCommand command, long nowMs)
    {
        if (roster is not null && roster.Terms.Home != command.Home) throw RefuseHome();
        if (command.Replicate is { } slice) return Replicate(command, slice);
        IEnumerable<SignedEntry> entries = command.AppendBatch?.Entries ?? [command.Append];
        return Append([.. entries.Select(CircleEntry.Decode)], command, nowMs);
    }

    /// <summary>
    /// Appends entries that this home has lost. They get new sequences, so that every reader comes to them. A creation
    /// or a change must extend the roster.
    /// </summary>
    /// <returns>How many it has taken.</returns>
    /// <exception cref="CallRefusedException">Nothing has changed.</exception>
    public uint Restore(CircleCommand command, long nowMs)
    {
        var restoration = command.Restore;
        if (lastRestored > restoration.Head) throw ErrorReason.CircleConflict.Because("others hand entries back too");
        var count = 0U;
        foreach (var lost in restoration.Entries)
        {
            var entry = CircleEntry.Decode(lost.Entry);
            var last = sources.GetValueOrDefault(entry.Source);
            if (last?.EntryId == entry.Id.ToString()) continue;
            var lacksEndorsement = restoration.ByFormerKeys.Contains(lost.Sequence)
                && roster?.RoleOf(restoration.Endorser) is not >= CircleRole.Admin;
            if (lacksEndorsement || (entry.ChangesRoster ? TryApply(roster, entry) : roster) is not { } next) continue;

            lastRestored = Math.Max(Math.Max(position.Head, lost.Sequence) + 1, SequenceAt(nowMs));
            Record(entry, new LoggedEntry { Sequence = lastRestored, OriginalSequence = lost.Sequence }, next, command);
            if (last is null || last.Counter < entry.Body.Counter) Remember(entry, lost.Sequence);
            count++;
        }

        return count;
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

    /// <param name="entries">One entry, or an <see cref="EntryBatch"/>. So none depends on another, and all can be checked first.</param>
    private ulong Append(List<CircleEntry> entries, CircleCommand command, long nowMs)
    {
        if (sources.TryGetValue(entries[0].Source, out var last) && entries[0].Body.Counter <= last.Counter)
        {
            return last.EntryId == entries[^1].Id.ToString() ? last.Sequence : throw ErrorReason.EntryReplayed.Because();
        }

        var size = entries.Sum(entry => entry.Message.CalculateSize());
        var rosters = entries.ConvertAll(entry => Validate(entry, command, size));
        foreach (var (entry, next) in entries.Zip(rosters))
        {
            Record(entry, new LoggedEntry { Sequence = Math.Max(position.Head + 1, SequenceAt(nowMs)) }, next, command);
        }

        Remember(entries[^1], position.Head);
        return position.Head;
    }

    /// <param name="size">The bytes that the command adds to the log.</param>
    /// <returns>The roster after the entry.</returns>
    private Roster Validate(CircleEntry entry, CircleCommand command, int size)
    {
        var next = RosterCore.Apply(roster, entry);
        if (next.Terms.Home != command.Home) throw RefuseHome();
        if (entry.Body.Packet is { } packet && packet.Epoch != position.Epoch)
        {
            throw ErrorReason.CircleConflict.Because("another commit has ended the epoch");
        }

        // A full archive must still let new devices in, and deleted messages out.
        var maxBytes = entry.Body is { Grant: null, Withdraws.Count: 0 } ? maxArchiveBytes : 2 * maxArchiveBytes;
        if (next.Terms.Kind == CircleKind.Archive && position.Bytes + size > maxBytes)
        {
            throw ErrorReason.MessageQuotaExceeded.Because($"your archive is full: it has {position.Bytes} bytes");
        }

        return next;
    }

    private ulong Replicate(CircleCommand command, LogSlice slice)
    {
        if (slice.After > position.Head || slice.Through < position.Head) return position.Head;
        var continuesHead = slice.After == position.Head || slice.Entries.Any(logged => logged.Sequence == position.Head);
        if (slice.IsStrict && !continuesHead) return position.Head;
        foreach (var logged in slice.Entries.Where(logged => logged.Sequence > position.Head))
        {
            var entry = CircleEntry.Decode(logged.Entry);
            var next = roster is null ? RosterCore.Apply(null, entry) : FollowHome(roster, entry, command);
            if (next.Terms.Home != command.Home) throw RefuseHome();
            Record(entry, logged, next, command);
        }

        if (roster is null) return 0;
        if (FindBranch(roster, slice.RosterHash, command) is { } branch) SetRoster(branch, roster.Creator, slice.Through);
        var end = position with { Head = slice.Through, Epoch = slice.HasEpoch ? slice.Epoch : position.Epoch };
        if (end != position) BeginCommit();
        if (end.Head > position.Head) BeginCommit().Floor = end.Head;
        position = end;
        return position.Head;
    }

    /// <summary>A replica keeps even what breaks the rules. Devices refuse it.</summary>
    private static Roster FollowHome(Roster roster, CircleEntry entry, CircleCommand command) =>
        entry.Body.Change is null
            ? roster
            : TryApply(FindBranch(roster, entry.Body.RosterHash, command) ?? roster, entry) ?? roster;

    private static Roster? FindBranch(Roster roster, ByteString hash, CircleCommand command) =>
        hash != roster.Hash && command.Branches.FirstOrDefault(one => one.Hash == hash) is { } branch
            ? roster.SwitchTo(branch)
            : null;

    private static Roster? TryApply(Roster? roster, CircleEntry entry)
    {
        try
        {
            return RosterCore.Apply(roster, entry);
        }
        catch (CallRefusedException)
        {
            return null;
        }
    }

    private CircleCommit BeginCommit() => commit ??= new CircleCommit(circle, position.Head);

    private void Record(CircleEntry entry, LoggedEntry logged, Roster next, CircleCommand command)
    {
        var changes = BeginCommit();
        var body = entry.Body;
        var sequence = logged.Sequence;
        next = RosterCore.Rename(next, entry, logged.FirstSequence());
        var isChanged = !ReferenceEquals(next, roster);
        var kept = next.Terms.Kind switch
        {
            CircleKind.Archive when !body.PayloadHash.IsEmpty => EntryClass.Archive,
            CircleKind.Notices => EntryClass.Notice,
            _ => EntryClass.Packet,
        };
        if (body.Notice is { Replaces: > 0 } notice && notice.Replaces < sequence)
        {
            changes.Replaced.Add((notice.Replaces, body.Sender));
        }

        changes.Withdrawn.AddRange(body.Withdraws.Where(one => one < sequence).Select(one => (one, body.Sender)));
        if (entry.BeginsEpoch && logged.OriginalSequence == 0) changes.Committers[body.Sender] = sequence;
        changes.Entries.Add(new EntryRow(
            sequence,
            body.Sender,
            entry.ChangesRoster || isChanged ? EntryClass.Roster : kept,
            body.Grant is null ? "" : string.Join(' ', body.Grant.Persons),
            body.ExpiresMs,
            command.Blocked.Contains(body.Sender),
            entry.Message)
        {
            OriginalSequence = logged.OriginalSequence,
            Stamp = logged.Stamp,
        });
        var isNews = logged.OriginalSequence == 0 && !command.Blocked.Contains(body.Sender);
        var arrival = isNews ? Arrival.Find(entry, sequence, GetTimeMs(sequence), next.Terms.Kind) : null;
        if (arrival is not null) changes.Arrivals.Add(arrival);
        if (isChanged) SetRoster(next, body.Sender, sequence);
        if (body.Grant is { } grant && next.Terms.Kind == CircleKind.Friends)
        {
            changes.Members.AddRange(
                grant.Persons.Select(person => (MemberEffect.Add, new MemberRow(person, next.Creator, sequence, 0))));
        }

        // A restored commit counts only if no other has ended its epoch meanwhile.
        var beginsEpoch = entry.BeginsEpoch && (logged.OriginalSequence == 0 || body.Packet.Epoch == position.Epoch);
        position = new LogPosition(
            sequence, beginsEpoch ? logged.FirstSequence() : position.Epoch, position.Bytes + entry.Message.CalculateSize());
    }

    private void SetRoster(Roster next, string sender, ulong sequence)
    {
        var changes = BeginCommit();
        changes.Roster = next;
        changes.Members.AddRange(CompareMembers(next, sender, sequence));
        roster = next;
    }

    private IEnumerable<(MemberEffect, MemberRow)> CompareMembers(Roster next, string sender, ulong sequence)
    {
        var before = roster?.Members.ToDictionary(member => member.Person, member => member.Role) ?? [];
        foreach (var member in next.Members)
        {
            var hasJoined = member.Role >= CircleRole.Member;
            if (before.Remove(member.Person, out var role) && hasJoined == (role >= CircleRole.Member)) continue;

            // On another branch, a member may be only invited.
            if (role >= CircleRole.Member) yield return (MemberEffect.End, new MemberRow(member.Person, sender, 0, sequence));
            var actor = hasJoined ? member.Person : sender;
            var other = next.Terms.Kind.IsPair() ? next.PeerOf(member.Person) : actor;
            var row = new MemberRow(member.Person, other, hasJoined ? sequence : 0, 0) { Invited = hasJoined ? 0 : sequence };
            yield return (role == CircleRole.Invited ? MemberEffect.Join : MemberEffect.Replace, row);
        }

        foreach (var person in before.Keys) yield return (MemberEffect.End, new MemberRow(person, sender, 0, sequence));
    }

    private void Remember(CircleEntry entry, ulong sequence)
    {
        var row = new SourceRow(entry.Source, entry.Body.Counter, entry.Id.ToString(), sequence);
        sources[row.Source] = row;
        BeginCommit().Sources[row.Source] = row;
        if (sources.Count > MaxSources) sources.Remove(sources.Values.MinBy(one => one.Sequence)!.Source);
    }
}

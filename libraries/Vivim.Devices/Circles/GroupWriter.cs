using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Encrypts to a direct or named circle. The same entry first makes the MLS group equal to the roster and the chain, so
/// nobody who was removed reads it, and nobody who has joined misses it.
/// </summary>
internal sealed class GroupWriter(DeviceSession session, LogWriter writer)
{
    private const int MaxLeaves = 1_000;

    private const int MaxBatchEntries = 64;

    /// <summary>A batch takes no further event beyond this. Boxes for members without a leaf make it larger.</summary>
    private const int MaxBatchBytes = 128 << 10;

    /// <param name="sent">Null to only renew the group.</param>
    public Task WriteAsync(LocalCircle circle, EventRow? sent, CancellationToken cancellation) => writer.AppendAsync(
        circle, async () => CreateDraft(circle, await PrepareAsync(circle, cancellation), sent), cancellation);

    /// <summary>Sends an event to remembered members, in one call.</summary>
    /// <returns>False if something has changed, and the event still waits.</returns>
    public async Task<bool> TryWriteAtOnceAsync(SendingView view, EventRow sent, CancellationToken cancellation)
    {
        var circle = session.GetCircle(view.Circle);
        var members = view.Members.Members;
        if (!circle.State.Roster.ListJoined().SequenceEqual(members.Select(member => member.Person))) return false;

        var draft = CreateDraft(circle, Prepare(circle, circle.State.Roster, members), sent);
        draft.Effects!.Condition = view.Members.Condition;
        return await writer.TryAppendAtOnceAsync(circle, draft, cancellation);
    }

    /// <summary>Sends the first of some events as one batch, to a circle that this device has just written to.</summary>
    /// <returns>How many the home has taken. It is 0 if the group needs a commit, or the home has refused the batch.</returns>
    public async Task<int> WriteBatchAsync(LocalCircle circle, IEnumerable<EventRow> waiting, CancellationToken cancellation)
    {
        if (circle.State is not { Pending: null, IsRewound: false }) return 0;
        var epoch = await PrepareAsync(circle, cancellation);
        if (!ReferenceEquals(epoch.Group, circle.Group)) return 0;
        List<EntryDraft> drafts = [];
        var bytes = 0;
        foreach (var row in waiting.Take(MaxBatchEntries).TakeWhile(_ => bytes < MaxBatchBytes))
        {
            drafts.Add(CreateDraft(circle, epoch, row));
            bytes += drafts[^1].Payload!.CalculateSize();
        }

        return await writer.TryAppendAsync(circle, drafts, cancellation) ? drafts.Count : 0;
    }

    /// <summary>
    /// Commits all packages, or else those that do not clash with an earlier one, as a malicious one may.
    /// </summary>
    private static StagedCommit Commit(MlsGroup group, List<KeyPackage> adds, List<int> removes)
    {
        if (TryCommit(adds) is { } staged) return staged;
        List<KeyPackage> accepted = [];
        Bisect(adds);
        return group.Commit(accepted, removes);

        void Bisect(List<KeyPackage> clashing)
        {
            if (clashing.Count <= 1) return;
            foreach (var half in clashing.Chunk((clashing.Count + 1) / 2))
            {
                if (TryCommit([.. accepted, .. half]) is not null) accepted.AddRange(half);
                else Bisect([.. half]);
            }
        }

        StagedCommit? TryCommit(List<KeyPackage> packages)
        {
            try
            {
                return group.Commit(packages, removes);
            }
            catch (MlsException)
            {
                return null;
            }
        }
    }

    private async Task<PreparedEpoch> PrepareAsync(LocalCircle circle, CancellationToken cancellation)
    {
        if (circle.Readers is not { } roster || roster.RoleOf(session.Self) < CircleRole.Member)
        {
            throw new VivimException(ErrorReason.CircleForbidden.Name, "only the circle's members may write to it");
        }

        var loaded = await session.Directory.LoadMembersAsync([.. roster.ListJoined()], cancellation);
        session.Remembered.Add(session, circle, loaded);
        var epoch = Prepare(circle, roster, loaded.Members);

        // Members who have not yet followed a move or a merge must not have to wait for a resend.
        epoch.Leafless.AddRange(await session.Directory.LoadAsync([.. RosterMerge.ListReturning(circle.State)], cancellation));
        return epoch;
    }

    private PreparedEpoch Prepare(LocalCircle circle, Roster roster, List<Addressee> members)
    {
        var packet = new CirclePacket
        {
            Epoch = circle.State.Epoch,
            Recipient = circle.Kind == CircleKind.Direct ? roster.PeerOf(session.Self) : "",
        };
        var group = ReconcileOrRestart(circle, members, packet, out var leafless);
        return new PreparedEpoch(group, packet, roster, members, leafless);
    }

    private EntryDraft CreateDraft(LocalCircle circle, PreparedEpoch epoch, EventRow? sent)
    {
        Invariant.Holds(!circle.State.IsRewound, "a device encrypts nothing while its log may lack a removal");
        Invariant.Holds(circle.State.Pending is null, "a circle has at most one pending entry or batch");
        var (group, packet, roster, members, leafless) = epoch;
        var effects = new PendingEntry { Committer = session.Opening };
        var payload = sent is null ? null : Encrypt(circle, group, sent, leafless);
        if (ReferenceEquals(group, circle.Group)) circle.IsGroupChanged = true;
        else effects.NextGroup = ByteString.CopyFrom(group.Serialize());

        if (sent is not null)
        {
            effects.Event = new ReceivedEvent(sent.Record);
            Readers.Record(effects.Event, sent.Event, roster, session.Self);
            // Another home has its own links, of which this operator knows nothing.
            if (roster.Terms.Home == session.Home) session.ReportUnreachable(members);
        }

        // The drafts of a batch share the epoch's packet.
        var hinted = new CirclePacket(packet) { PushHint = ChooseHint(sent?.Event) };
        return new EntryDraft(new EntryBody { Packet = hinted, ExpiresMs = sent?.Event.ExpiresMs ?? 0 }, payload, effects);
    }

    private static PushHint ChooseHint(MessageEvent? sent) => sent?.Message switch
    {
        null => PushHint.Silent,
        { Call: not null } => PushHint.Call,
        _ => PushHint.Message,
    };

    /// <summary>A member can hand out a group that takes no further commit.</summary>
    private MlsGroup ReconcileOrRestart(
        LocalCircle circle, List<Addressee> members, CirclePacket packet, out List<Addressee> leafless)
    {
        try
        {
            return Reconcile(circle, members, packet, out leafless);
        }
        catch (MlsException) when (!packet.IsRestart)
        {
            circle.LoseGroup();
            return Reconcile(circle, members, packet, out leafless);
        }
    }

    /// <summary>Puts the needed commit or restart into the packet, and returns the group after it.</summary>
    /// <param name="leafless">The members without a leaf in that group.</param>
    private MlsGroup Reconcile(
        LocalCircle circle, List<Addressee> members, CirclePacket packet, out List<Addressee> leafless)
    {
        var own = session.Installation;
        packet.IsRestart = circle.Group is null
            || circle.State.NeedsRestart
            || !own.Id.Span.SequenceEqual(circle.Group.Self.SignatureKey);
        var group = packet.IsRestart
            ? MlsGroup.Create(Convert.FromHexString(circle.Id), own.CreateIdentity())
            : circle.Group!;

        // One place is kept for this installation, which need not be among its person's newest.
        var share = (MaxLeaves - 1) / members.Count;
        var wanted = members.ToDictionary(
            one => one.Person, one => one with { Installations = [.. one.Installations.Take(share)] });
        Dictionary<ByteString, string> kept = new() { [own.Id] = session.Self };
        List<int> removes = [];
        foreach (var leaf in group.Members.Where(leaf => leaf.LeafIndex != group.Self.LeafIndex))
        {
            if (FindOwner(leaf, wanted) is not { } person || !kept.TryAdd(ByteString.CopyFrom(leaf.SignatureKey), person))
            {
                removes.Add(leaf.LeafIndex);
            }
        }

        List<KeyPackage> adds = [];
        foreach (var member in wanted.Values)
        {
            adds.AddRange(member.Installations.Where(one => kept.TryAdd(one.Id, member.Person)).Select(one => one.Package));
        }

        // A store that was restored from a backup would repeat its keys and nonces in any epoch without its own new commit.
        if (packet.IsRestart || adds.Count > 0 || removes.Count > 0 || circle.State.Committer != session.Opening)
        {
            var staged = Commit(group, adds, removes);
            packet.Commit = packet.IsRestart ? ByteString.Empty : ByteString.CopyFrom(staged.Commit);
            packet.Welcome = ByteString.CopyFrom(staged.Welcome ?? []);
            group = staged.Next;
        }

        var present = group.Members.Select(leaf => kept[ByteString.CopyFrom(leaf.SignatureKey)]).ToHashSet();
        leafless = members.FindAll(member => !present.Contains(member.Person));
        return group;
    }

    /// <summary>Returns the member for whom a leaf may stay, or null.</summary>
    private string? FindOwner(GroupMember leaf, Dictionary<string, Addressee> members) =>
        LeafCredential.Verify(leaf.Identity, leaf.SignatureKey, session.ChainId) is { } credential
        && members.TryGetValue(credential.Person, out var member)
        && member.Keys.Contains(credential.Key)
        && (member.IsUnknown || member.Installations.Any(one => one.Id.Span.SequenceEqual(leaf.SignatureKey)))
            ? member.Person
            : null;

    /// <summary>Somebody who has never opened their messages has no key package, but keys on the chain.</summary>
    private EntryPayload Encrypt(LocalCircle circle, MlsGroup group, EventRow sent, List<Addressee> leafless)
    {
        var plaintext = sent.Record.Event;
        var payload = new EntryPayload { PrivateMessage = ByteString.CopyFrom(group.Encrypt(plaintext.Span)) };
        if (leafless.Count == 0) return payload;
        var keys = leafless.SelectMany(member => member.SealingKeys).Select(KeyDirectory.Convert).OfType<byte[]>();
        payload.Sealed = Boxes.Seal(circle.Id, session.Self, plaintext.Span, keys);
        return payload;
    }

    /// <summary>The group in which the next messages are encrypted.</summary>
    /// <param name="Packet">Has the commit that leads to the group, if it is not the circle's present one.</param>
    private sealed record PreparedEpoch(
        MlsGroup Group, CirclePacket Packet, Roster Roster, List<Addressee> Members, List<Addressee> Leafless);
}

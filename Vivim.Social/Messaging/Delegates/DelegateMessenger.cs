using System.Text;
using Google.Protobuf;
using Vivim.Chain.Queries;
using Vivim.Devices;
using Vivim.Devices.Events;
using Vivim.Protocol;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Calls;

namespace Vivim.Social.Messaging.Delegates;

/// <summary>
/// Lets a grant's delegate or an agent write to circles (docs/spec/messages.md#delegates). It has no MLS leaf and keeps
/// no state: each entry has an installation of its own, derived from its act, so the home refuses a repetition.
/// </summary>
internal sealed class DelegateMessenger(IMessaging messaging, IChain chain, TimeProvider clock) : IMessenger
{
    private const string Origin = "agents";
    private const string CirclePrefix = "circle:";
    private const int PersonsPerCall = 50;
    private const int MaxAttempts = 10;

    private static readonly TimeSpan ConflictPause = TimeSpan.FromMilliseconds(100);

    public async Task<string> Send(
        MessengerAct act, string recipient, string text, bool isPost, CancellationToken cancellation)
    {
        var isCircle = recipient.StartsWith(CirclePrefix, StringComparison.Ordinal);
        var id = isCircle
            ? await FindCircle(act.Person, recipient, cancellation)
            : await OpenDirect(act, Did.Parse(recipient), cancellation);
        var sent = new MessageEvent
        {
            Salt = Derive(act, "salt", CircleFields.SaltSize),
            Sender = act.Person.ToString(),
            TimestampMs = clock.GetUtcNow().ToUnixTimeMilliseconds(),
            Message = new SocialMessage
            {
                Type = MessageType.AiResponse,
                Content = new() { Text = text, Ai = Device.AgentPurpose },
                IsPost = isPost,
            },
        };
        sent.Proof = MessageProof.Sign(sent, act.Key, chain.Genesis.ChainId);
        await Append(act, "message", id, Seal, cancellation);
        return isCircle ? Conversation.OfCircle(id) : recipient;

        async Task<Draft> Seal(CircleHead head)
        {
            var roster = head.Roster;
            var peer = roster.Terms.Kind == CircleKind.Direct ? roster.PeerOf(sent.Sender) : "";
            var readers = await ListReaders([.. roster.ListJoined()], cancellation);
            var packet = new CirclePacket { Epoch = head.Epoch, Recipient = peer, PushHint = PushHint.Message };
            return new Draft(
                new EntryBody { Packet = packet },
                LeaflessSender.Seal(id, sent, readers, chain.Genesis.ChainId, clock.GetUtcNow()));
        }
    }

    public async Task<string> CreateCircle(
        MessengerAct act, CircleTerms terms, IReadOnlyList<string> invited, CancellationToken cancellation)
    {
        var others = invited.Where(person => person != act.Person.ToString()).ToList();
        await RequireRegistered(others, cancellation);
        var salted = new CircleTerms(terms) { Salt = Derive(act, "salt", CircleFields.SaltSize) };
        var id = await Create(act, salted, cancellation);
        if (others.Count == 0) return id;
        return await ChangeCircle(
            act, id, new RosterChange { Action = RosterAction.Invite, Persons = { others } }, cancellation);
    }

    public async Task<string> ChangeCircle(
        MessengerAct act, string circle, RosterChange change, CancellationToken cancellation)
    {
        if (change.Action == RosterAction.Invite) await RequireRegistered(change.Persons, cancellation);
        var id = await FindCircle(act.Person, circle, cancellation);
        var draft = new Draft(new EntryBody { Change = change });
        await Append(act, "change", id, _ => Task.FromResult(draft), cancellation);
        return id;
    }

    private static ByteString Derive(MessengerAct act, string purpose, int length) =>
        ByteString.CopyFrom(Hash256.Of(Encoding.UTF8.GetBytes($"vivim/delegate/v1 {purpose} {act.Id}")).Bytes[..length]);

    private async Task<string> OpenDirect(MessengerAct act, Did peer, CancellationToken cancellation)
    {
        await RequireRegistered([peer.ToString()], cancellation);
        return await Create(act, new CircleTerms { Kind = CircleKind.Direct, Peer = peer.ToString() }, cancellation);
    }

    private async Task<string> Create(MessengerAct act, CircleTerms terms, CancellationToken cancellation)
    {
        terms.Home = await messaging.GetHome(cancellation);
        var id = CircleId.Derive(terms, act.Person.ToString());
        if (await messaging.FindCircle(id, cancellation) is not null) return id;
        try
        {
            await Submit(
                act, "creation", new Draft(new EntryBody { Circle = id, Create = terms }), terms.Home, cancellation);
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.CircleExists)
        {
            // The other person has just written.
        }

        return id;
    }

    /// <summary>A joined circle comes first, so that a stranger's invitation cannot take its name.</summary>
    private async Task<string> FindCircle(Did person, string text, CancellationToken cancellation)
    {
        var wanted = (text.StartsWith(CirclePrefix, StringComparison.Ordinal) ? text[CirclePrefix.Length..] : text).Trim();
        var rosters = (await messaging.ListRosters(person, cancellation)).FindAll(roster => roster.Terms.Kind.IsNamed());
        if (CircleFields.IsId(wanted))
        {
            return rosters.Find(roster => roster.Circle == wanted) is { } named && FindSuccessor(named) is { } successor
                ? throw ErrorReason.CircleUnknown.Because($"that circle has moved, and now has the id {successor.Circle}")
                : wanted;
        }

        var best = rosters
            .Where(roster => roster.ShownName().Equals(wanted, StringComparison.OrdinalIgnoreCase))
            .Where(roster => FindSuccessor(roster) is null)
            .GroupBy(roster => Math.Min((int)roster.RoleOf(person.ToString()), (int)CircleRole.Member))
            .MaxBy(group => group.Key)?.ToList();
        return best switch
        {
            [var only] => only.Circle,
            null => throw ErrorReason.CircleUnknown.Because("the user is in no circle of that name"),
            _ => throw ErrorReason.InvalidArgument.Because("several of the user's circles have that name: give its id"),
        };

        Roster? FindSuccessor(Roster roster) => rosters.Find(
            other => other.Predecessors.Contains(roster.Circle) && roster.RoleOf(other.Creator) == CircleRole.Owner);
    }

    private async Task Append(
        MessengerAct act, string step, string id, Func<CircleHead, Task<Draft>> build, CancellationToken cancellation)
    {
        for (var attempt = 1; ; attempt++)
        {
            var head = await FindHead(id, cancellation);
            var draft = await build(head);
            draft.Body.Circle = id;
            draft.Body.RosterHash = head.Roster.Hash;
            try
            {
                await Submit(act, step, draft, head.Roster.Terms.Home, cancellation);
                return;
            }
            catch (CallRefusedException e) when (e.Reason == ErrorReason.CircleConflict && attempt < MaxAttempts)
            {
                await Task.Delay(attempt * ConflictPause, clock, cancellation);
            }
        }
    }

    /// <summary>Another operator's public circle has no log here until one of our people has joined it.</summary>
    private async Task<CircleHead> FindHead(string id, CancellationToken cancellation)
    {
        if (await messaging.FindCircle(id, cancellation) is { } head && !head.Roster.Terms.Kind.IsAudience()) return head;
        var listed = await messaging.GetPublicCircle(new GetPublicCircleRequest { Circle = id }, cancellation);
        return new CircleHead(new Roster { Circle = id, Terms = listed.Terms, Hash = listed.RosterHash }, Epoch: 0);
    }

    private async Task Submit(MessengerAct act, string step, Draft draft, string home, CancellationToken cancellation)
    {
        var body = draft.Body;
        body.Sender = act.Person.ToString();
        body.Installation = Derive(act, step, PublicKey.Size);
        body.Counter = 1;
        body.Height = chain.Blocks.Newest;
        var entry = CircleEntry.Sign(body, draft.Payload, act.Key, chain.Genesis.ChainId);
        try
        {
            var request = new AppendEntryRequest { Entry = entry, Home = home };
            await messaging.AppendEntry(new Reader(act.Person, Origin), request, cancellation);
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.EntryReplayed)
        {
            // An earlier attempt of this act has arrived.
        }
    }

    private async Task<List<LeaflessReader>> ListReaders(List<string> persons, CancellationToken cancellation)
    {
        List<LeaflessReader> readers = [];
        foreach (var batch in persons.Chunk(PersonsPerCall))
        {
            var listed = await messaging.ListKeyPackages(Origin, new ListKeyPackagesRequest { Persons = { batch } }, cancellation);
            foreach (var member in listed.Persons)
            {
                var found = await chain.Identities.Find(Origin, Did.Parse(member.Person), prove: false, cancellation);
                if (found.Value.Record is not { } record) continue;
                var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
                var devices = found.Value.Devices
                    .Where(
                        device => device is { UsesMessages: true, IsAgent: false } && device.IsValidAt(found.Height + 1, nowMs));
                readers.Add(new LeaflessReader(
                    member.Person, [record.SigningKey, .. devices.Select(device => device.Key)], member.KeyPackages));
            }
        }

        return readers;
    }

    private async Task RequireRegistered(IEnumerable<string> persons, CancellationToken cancellation)
    {
        foreach (var person in persons)
        {
            var found = await chain.Identities.Find(Origin, Did.Parse(person), prove: false, cancellation);
            if (found.Value.Record is null) throw ErrorReason.DidUnknown.Because($"{person} is not registered");
        }
    }

    private sealed record Draft(EntryBody Body, EntryPayload? Payload = null);
}

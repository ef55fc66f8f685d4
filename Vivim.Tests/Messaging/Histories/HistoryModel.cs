using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Messaging.Histories;

/// <summary>A named circle, as the model follows the entries that its home has taken.</summary>
internal sealed class ModelCircle(string id, CircleKind kind)
{
    public string Id => id;

    public CircleKind Kind => kind;

    public HashSet<HistoryPerson> Members { get; } = [];

    /// <summary>For each invited person, what has been written since their invitation.</summary>
    public Dictionary<HistoryPerson, List<Written>> Invited { get; } = [];
}

/// <summary>An entry with a message or a deletion. It has a circle, or a peer, or is a post to friends.</summary>
internal sealed record Written(string Id, MessageEvent Event, HistoryDevice Writer, ulong Sequence)
{
    public ModelCircle? Circle { get; init; }

    public HistoryPerson? Peer { get; init; }

    public HistoryPerson Sender => Writer.Person;

    /// <summary>Those for whom it is meant, beside its sender.</summary>
    public HashSet<HistoryPerson> Readers { get; } = [];

    /// <summary>The readers who have blocked its sender since, and so need not get it.</summary>
    public HashSet<HistoryPerson> Excused { get; } = [];

    public bool IsForFriends => Circle is null && Peer is null;

    public string ConversationOf(HistoryPerson viewer) => this switch
    {
        { Circle: not null } => $"circle:{Circle.Id}",
        { Peer: not null } => viewer == Sender ? Peer.Id : Sender.Id,
        _ => $"friends:{Sender.Id}",
    };

    /// <summary>Whether a person is in its conversation now, and its sender too.</summary>
    public bool IsOpenTo(HistoryPerson person) =>
        Circle?.Members.IsSupersetOf([person, Sender]) ?? (Peer is not null || Sender.Friends.Contains(person));

    public override string ToString() =>
        $"'{Event.Message?.Content.Text ?? "a deletion"}' of {Writer} at {Sequence}";
}

/// <summary>
/// Knows who is meant to read what, from the order in which the homes have taken entries. It shares no rule with the
/// product. It also opens every notice, and checks it at once.
/// </summary>
internal sealed class HistoryModel(HistoryChain chain, TimeProvider clock)
{
    private readonly HashSet<(string Circle, ulong Sequence)> seen = [];
    private readonly Dictionary<string, (HistoryPerson Creator, string Peer)> pairs = [];
    private readonly Dictionary<ByteString, HashSet<HistoryPerson>> friendsAtSubmission = [];
    private readonly Dictionary<string, CircleKind> kinds = [];

    public List<ModelCircle> Circles { get; } = [];

    public List<Written> Entries { get; } = [];

    /// <summary>Who has written to, befriended or accepted whom.</summary>
    public HashSet<(HistoryPerson Person, HistoryPerson Other)> Accepted { get; } = [];

    /// <summary>The messages that a device of a person has shown at some time.</summary>
    public HashSet<(HistoryPerson Person, string Id)> Shown { get; } = [];

    public List<string> Violations { get; } = [];

    /// <summary>Describes each entry of all logs.</summary>
    public List<string> Appended { get; } = [];

    public int Resends { get; private set; }

    public bool IsExpired(Written written) =>
        written.Event.ExpiresMs > 0 && written.Event.ExpiresMs <= clock.GetUtcNow().ToUnixTimeMilliseconds();

    public bool IsDeleted(string id) => Entries.Exists(one => one.Event.Delete?.Target == id);

    public bool IsMeantFor(HistoryPerson person, string id) =>
        Entries.Exists(one => one.Id == id && (one.Sender == person || one.Readers.Contains(person)));

    public void NoteBlock(HistoryPerson person, HistoryPerson blocked)
    {
        foreach (var written in Entries.Where(one => one.Sender == blocked)) written.Excused.Add(person);
    }

    /// <summary>A post is for the friends of the moment at which it is encrypted, however late it arrives.</summary>
    public void NoteSubmitted(HistoryPerson sender, SignedEntry entry) =>
        friendsAtSubmission.TryAdd(entry.Body, [.. sender.Friends.Except(sender.Blocked)]);

    /// <summary>Follows an entry that its home has taken.</summary>
    /// <param name="isCurrent">False if the operators are apart, so that the writer may not know all.</param>
    public void Observe(HistoryDevice writer, SignedEntry entry, ulong sequence, bool isCurrent)
    {
        var body = EntryBody.Parser.ParseFrom(entry.Body);
        if (!seen.Add((body.Circle, sequence))) return;
        if (body.Create is not null) kinds[body.Circle] = body.Create.Kind;
        Appended.Add($"{writer}: {kinds[body.Circle]} {body.ContentCase}{(body.Packet?.IsRestart == true ? ", a restart" : "")}");
        var circle = Circles.Find(one => one.Id == body.Circle);
        if (body.Create is { Peer.Length: > 0 } pair)
        {
            pairs[body.Circle] = (writer.Person, pair.Peer);
        }
        else if (body.Create is { Name.Length: > 0 } terms)
        {
            Circles.Add(new ModelCircle(body.Circle, terms.Kind) { Members = { writer.Person } });
        }
        else if (body.Change is { } change)
        {
            Change(circle!, writer.Person, change);
        }
        else if (body.Notice is not null)
        {
            CheckNotice(writer.Person, body, EntryPayload.Parser.ParseFrom(entry.Payload).Sealed, isCurrent);
        }
        else if (body.Packet is not null && writer.PeekPending(body.Circle) is { } record)
        {
            var peer = body.Packet.Recipient.Length > 0 ? chain[body.Packet.Recipient] : null;
            var sent = MessageEvent.Parser.ParseFrom(record.Event);
            var written = new Written(record.Id, sent, writer, sequence) { Circle = circle, Peer = peer };
            Add(written, friendsAtSubmission[entry.Body]);
        }
    }

    private void Add(Written written, HashSet<HistoryPerson> friends)
    {
        var sender = written.Sender;
        written.Readers.UnionWith(written.Circle?.Members ?? (written.Peer is { } peer ? [peer] : friends));
        written.Readers.Remove(sender);
        written.Excused.UnionWith(chain.Persons.Where(person => person.Blocked.Contains(sender)));
        foreach (var waiting in written.Circle?.Invited.Values.ToList() ?? []) waiting.Add(written);
        if (written.Peer is not null) Accepted.Add((sender, written.Peer));
        Entries.Add(written);
    }

    private void Change(ModelCircle circle, HistoryPerson sender, RosterChange change)
    {
        foreach (var person in change.Persons.Select(did => chain[did]).DefaultIfEmpty(sender))
        {
            circle.Invited.Remove(person, out var waiting);
            circle.Members.Remove(person);
            if (change.Action == RosterAction.Invite) circle.Invited[person] = [];
            if (change.Action != RosterAction.Join) continue;
            circle.Members.Add(person);
            waiting?.ForEach(written => written.Readers.Add(person));
        }
    }

    private void CheckNotice(HistoryPerson sender, EntryBody body, SealedBox box, bool isCurrent)
    {
        var (creator, peer) = pairs[body.Circle];
        var addressee = creator == sender ? chain[peer] : creator;
        var keys = addressee.AllKeys.Where(key => addressee.Holds(key.PublicKey))
            .Select(key => new OpeningKey(EdwardsKeys.ToX25519PublicKey(key.PublicKey.Bytes), key.DeriveAgreementKey()))
            .Where(key => Boxes.Open(body, box, [key]) is not null)
            .ToList();
        Require(keys.Count == box.Keys.Count, $"{sender} seals a notice to a key that is not {addressee}'s own");
        Require(!sender.Blocked.Contains(addressee), $"{sender} sends a notice to the blocked {addressee}");
        if (keys.Count == 0) return;

        var notice = Notice.Parser.ParseFrom(Boxes.Open(body, box, keys));
        foreach (var prefix in notice.Receipts.Chunk(8).Select(Convert.ToHexStringLower))
        {
            var written = Entries.First(one => one.Id.StartsWith(prefix, StringComparison.Ordinal));
            var isKnown = written.Peer is null
                ? written.Circle?.Kind is not (null or CircleKind.Public)
                : Accepted.Contains((sender, addressee));
            Require(isKnown, $"{sender} confirms {written} to a stranger");
        }

        foreach (var resend in notice.Resends.Where(one => !one.Event.IsEmpty))
        {
            Require(box.Keys.Count == 1, $"{sender} seals a resend to several keys");
            CheckResend(addressee, resend.Event, isCurrent);
        }
    }

    private void CheckResend(HistoryPerson requester, ByteString resent, bool isCurrent)
    {
        Resends++;
        var id = Hash256.Of(resent.Span).ToString();
        var written = Entries.First(one => one.Id == id);
        Require(IsMeantFor(requester, id), $"{written} is resent to {requester}, for whom it was not meant");
        Require(!IsExpired(written), $"{written} is resent after its expiry");
        if (!isCurrent) return;
        Require(written.IsOpenTo(requester), $"{written} is resent to {requester}, who is no longer a reader");
        Require(!IsDeleted(id), $"{written} is resent after its deletion");
    }

    private void Require(bool condition, string violation)
    {
        if (!condition) Violations.Add(violation);
    }
}

using Google.Protobuf;
using Vivim.Devices.Crypto;
using Vivim.Mls;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>An entry with a message or a deletion. It has a circle, or a peer, or is a post to friends.</summary>
internal sealed record Written(string Id, MessageEvent Event, HistoryDevice Writer, ulong Sequence)
{
    /// <summary>The id of its log.</summary>
    public required string Log { get; init; }

    public required HistoryOperator Home { get; init; }

    /// <summary>Whether a restore has once taken it from its home.</summary>
    public bool WasLost { get; set; }

    /// <summary>Those in its roster of whom its writer has warned that it leaves them out.</summary>
    public HashSet<HistoryPerson> Excluded { get; } = [];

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
        Circle?.Newest.Members.IsSupersetOf([person, Sender]) ?? (Peer is not null || Sender.Friends.Contains(person));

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
    private readonly Dictionary<ByteString, List<HistoryPerson>> goneAtSubmission = [];
    private readonly Dictionary<string, CircleKind> kinds = [];
    private readonly Dictionary<(string Log, HistoryPerson Person), ulong> lastCommits = [];

    public List<ModelCircle> Circles { get; } = [];

    public List<Written> Entries { get; } = [];

    /// <summary>Who has written to, befriended or accepted whom.</summary>
    public HashSet<(HistoryPerson Person, HistoryPerson Other)> Accepted { get; } = [];

    /// <summary>The messages that a device of a person has shown at some time.</summary>
    public HashSet<(HistoryPerson Person, string Id)> Shown { get; } = [];

    /// <summary>The messages that their author has erased, even if the deletion has never reached a log.</summary>
    public HashSet<string> Erased { get; } = [];

    public List<string> Violations { get; } = [];

    /// <summary>Describes each entry of all logs.</summary>
    public List<string> Appended { get; } = [];

    public int Resends { get; private set; }

    /// <summary>Whether a restore, a move or an operator's end may have left a device behind the others.</summary>
    public bool HasLostData { get; set; }

    public void FollowHomes() => Circles.ForEach(circle => circle.FollowHome());

    public void NoteRestore(HistoryOperator restored)
    {
        HasLostData = true;
        FollowHomes();
        foreach (var written in Entries.Where(one => one.Home == restored))
        {
            written.WasLost |= !restored.Has(written.Log, written.Sequence);
        }

        foreach (var circle in Circles.Where(one => one.Home == restored))
        {
            var lost = circle.Changes.Where(change => !restored.Has(circle.Id, change.Sequence));
            circle.Displaced.UnionWith(lost.Select(change => change.Person));
        }
    }

    /// <summary>Whether devices may no longer have an entry as it was signed.</summary>
    public bool IsForgotten(Written written) =>
        clock.GetUtcNow().AddDays(-90).ToUnixTimeMilliseconds() > (long)(written.Sequence / 1_000);

    /// <summary>
    /// Whether an operator need no longer show a person that an entry has existed: its payload is too old, and they have
    /// left, or a device of theirs has read past it and committed.
    /// </summary>
    public bool IsConfirmed(Written written, HistoryPerson person) =>
        IsForgotten(written)
        && (lastCommits.GetValueOrDefault((written.Log, person)) > written.Sequence
            || written.Circle?.Changes.Exists(change => change.Person == person && change.Sequence > written.Sequence
                && change.Action is RosterAction.Leave or RosterAction.Remove) == true);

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
    public void NoteSubmitted(HistoryDevice writer, SignedEntry entry)
    {
        friendsAtSubmission.TryAdd(entry.Body, [.. writer.Person.Friends.Except(writer.Person.Blocked)]);
        goneAtSubmission.TryAdd(entry.Body, ListSeenRemoved(writer, EntryBody.Parser.ParseFrom(entry.Body).Circle));
    }

    /// <summary>Follows an entry that its home has taken.</summary>
    /// <param name="isCurrent">False if the operators are apart, so that the writer may not know all.</param>
    public void Observe(HistoryDevice writer, SignedEntry entry, ulong sequence, bool isCurrent)
    {
        var body = EntryBody.Parser.ParseFrom(entry.Body);
        if (!seen.Add((body.Circle, sequence))) return;
        if (body.Create is not null) kinds[body.Circle] = body.Create.Kind;
        Appended.Add($"{writer}: {kinds[body.Circle]} {body.ContentCase}{(body.Packet?.IsRestart == true ? ", a restart" : "")}");
        if (body.Packet is { IsRestart: true } or { Commit.IsEmpty: false }) lastCommits[(body.Circle, writer.Person)] = sequence;
        var circle = Circles.Find(one => one.Id == body.Circle);
        if (body.Create is { Peer.Length: > 0 } pair)
        {
            pairs[body.Circle] = (writer.Person, pair.Peer);
        }
        else if (body.Create is { Name.Length: > 0 } terms && circle is null)
        {
            Circles.Add(new ModelCircle(body.Circle, terms.Kind, writer.Person));
            Circles.Find(one => one.Id == body.Succession?.Predecessors[0])?.Newest.Successor = Circles[^1];
        }
        else if (body.Change is { } change)
        {
            var persons = change.Persons.Select(did => chain[did]).DefaultIfEmpty(writer.Person);
            var changes = persons.Select(person => new ModelChange(writer, change.Action, person, sequence));
            circle!.Change(body.RosterHash, ByteString.CopyFrom(Hash256.Of(entry.Body.Span).Bytes), changes);
        }
        else if (body is { Notice: not null, PayloadHash.IsEmpty: false })
        {
            CheckNotice(writer.Person, body, EntryPayload.Parser.ParseFrom(entry.Payload).Sealed, isCurrent);
        }
        else if (body.Packet is not null && writer.PeekPending(body.Circle, entry) is { } record)
        {
            var peer = body.Packet.Recipient.Length > 0 ? chain[body.Packet.Recipient] : null;
            var sent = MessageEvent.Parser.ParseFrom(record.Event);
            var written = new Written(record.Id, sent, writer, sequence)
            {
                Circle = circle,
                Peer = peer,
                Log = body.Circle,
                Home = circle?.Home ?? writer.Person.Home,
            };
            Add(written, circle?[body.RosterHash], friendsAtSubmission[entry.Body]);
            written.Readers.ExceptWith(goneAtSubmission[entry.Body]);
            written.Excluded.UnionWith(writer.FindCircle(body.Circle)?.Excluded.Select(did => chain[did]) ?? []);
        }
    }

    /// <summary>Lists whose removal a device shows, unless somebody has invited them since.</summary>
    private List<HistoryPerson> ListSeenRemoved(HistoryDevice device, string id)
    {
        if (Circles.Find(one => one.Id == id) is not { Displaced.Count: > 0 } circle) return [];
        var shown = device.List([$"circle:{id}"]).Where(one => one.Type == MessageType.System).Select(one => one.Sequence);
        return
        [
            .. from change in circle.Changes
               where change.Action == RosterAction.Remove && shown.Contains(change.Sequence)
               where !circle.IsInvitedAfter(change.Person, change.Sequence)
               select change.Person,
        ];
    }

    private void Add(Written written, ModelRoster? roster, HashSet<HistoryPerson> friends)
    {
        var sender = written.Sender;
        written.Readers.UnionWith(roster?.Members ?? (written.Peer is { } peer ? [peer] : [.. friends]));
        written.Readers.Remove(sender);
        written.Excused.UnionWith(chain.Persons.Where(person => person.Blocked.Contains(sender)));
        foreach (var waiting in roster?.Invited.Values ?? []) waiting.Add(written);
        if (written.Peer is not null) Accepted.Add((sender, written.Peer));
        Entries.Add(written);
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

using System.Collections.Immutable;
using Google.Protobuf;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>What is written during an invitation is meant for its person, once they have accepted it on any branch.</summary>
internal sealed class ModelInvitation(HistoryPerson person)
{
    private readonly List<Written> waiting = [];
    private bool isAccepted;

    public void Add(Written written)
    {
        waiting.Add(written);
        if (isAccepted) Accept();
    }

    public void Accept()
    {
        isAccepted = true;
        waiting.ForEach(written => written.Readers.Add(person));
    }
}

/// <summary>Who is in a circle after one change.</summary>
internal sealed record ModelRoster(
    ImmutableHashSet<HistoryPerson> Members, ImmutableDictionary<HistoryPerson, ModelInvitation> Invited);

/// <summary>A change that a home has taken, for one of the persons that it concerns.</summary>
internal sealed record ModelChange(HistoryDevice Writer, RosterAction Action, HistoryPerson Person, ulong Sequence);

/// <summary>A named circle, as the model follows the entries that its home has taken. A restore can fork it.</summary>
internal sealed class ModelCircle(string id, CircleKind kind, HistoryPerson creator)
{
    private readonly Dictionary<ByteString, ModelRoster> rosters = new()
    {
        [ByteString.CopyFrom(Convert.FromHexString(id))] = new([creator], []),
    };

    private ModelRoster current = new([creator], []);

    public string Id => id;

    public CircleKind Kind => kind;

    public HistoryOperator Home { get; } = creator.Home;

    public ImmutableHashSet<HistoryPerson> Members => current.Members;

    public ImmutableDictionary<HistoryPerson, ModelInvitation> Invited => current.Invited;

    public List<ModelChange> Changes { get; } = [];

    /// <summary>The persons of whom a restore has lost a change.</summary>
    public HashSet<HistoryPerson> Displaced { get; } = [];

    public ModelCircle? Successor { get; set; }

    public ModelCircle Newest => Successor?.Newest ?? this;

    /// <summary>Whether people still write to it.</summary>
    public bool IsLive => Successor is null && !Home.IsDead && Home.FindRoster(id) is not null;

    public ModelRoster this[ByteString hash] => rosters[hash];

    /// <summary>Takes the branch on which the home is.</summary>
    public void FollowHome() => current = Home.FindRoster(id) is { } roster ? rosters[roster.Hash] : new([], []);

    public void Change(ByteString before, ByteString after, IEnumerable<ModelChange> changes)
    {
        var (members, invited) = rosters[before];
        foreach (var change in changes)
        {
            var person = change.Person;
            Changes.Add(change);
            if (change.Action == RosterAction.SetRole) continue;
            if (change.Action == RosterAction.Join) invited.GetValueOrDefault(person)?.Accept();
            members = change.Action == RosterAction.Join ? members.Add(person) : members.Remove(person);
            invited = change.Action == RosterAction.Invite ? invited.Add(person, new(person)) : invited.Remove(person);
        }

        rosters.TryAdd(after, new ModelRoster(members, invited));
    }

    /// <summary>Whether somebody has invited a person since a moment.</summary>
    public bool IsInvitedAfter(HistoryPerson person, ulong sequence) =>
        Changes.Exists(one => one.Action == RosterAction.Invite && one.Person == person && one.Sequence > sequence);
}

using Vivim.Actors.Residents;
using Vivim.Chain.Queries;
using Vivim.Client;
using Vivim.Devices.Keys;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using Vivim.Social.Feeds;
using Vivim.Social.Messaging.Queries;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>A person of a history, with what the chain and their operator know of them.</summary>
internal sealed class HistoryPerson(string name, SigningKey signingKey, SigningKey recoveryKey, HistoryOperator home)
{
    public Did Did { get; } = Vivim.Client.Person.DidOf(signingKey.PublicKey);

    public string Id => Did.ToString();

    public HistoryOperator Home { get; set; } = home;

    public SigningKey SigningKey { get; set; } = signingKey;

    public SigningKey RecoveryKey => recoveryKey;

    public long? KeyChangedMs { get; set; }

    public List<Device> Devices { get; } = [];

    /// <summary>Every message key that the person has had.</summary>
    public List<SigningKey> AllKeys { get; } = [signingKey];

    public IReadOnlyList<ServiceEndpoint> Endpoints { get; set; } = [];

    public HashSet<HistoryPerson> Friends { get; } = [];

    public HashSet<HistoryPerson> Blocked { get; } = [];

    public IdentityRecord Record => new(SigningKey.PublicKey, [recoveryKey.PublicKey], 1);

    /// <summary>Whether a key is a current one that no AI uses.</summary>
    public bool Holds(PublicKey key) => key == SigningKey.PublicKey || Devices.Any(one => one.Key == key && !one.IsAgent);

    public override string ToString() => name;
}

/// <summary>
/// Stands in for the chain and the block lists. A change is certified at once, so no history waits for a block.
/// </summary>
internal sealed class HistoryChain : IChainState, IBlockList, IResidents
{
    private readonly List<(ulong Height, string Person)> moves = [];

    public List<HistoryPerson> Persons { get; } = [];

    public string ChainId => "histories";

    public ulong Height { get; set; } = 1;

    public long TimeMs => 0;

    public HistoryPerson this[string did] => Persons.Single(person => person.Id == did);

    public void SetEndpoints(HistoryPerson person, IReadOnlyList<ServiceEndpoint> endpoints)
    {
        person.Endpoints = endpoints;
        moves.Add((++Height, person.Id));
    }

    public Task Require(ulong height, CancellationToken cancellation) => Task.CompletedTask;

    public Task<(IReadOnlyList<FoundIdentity> Identities, ulong Height)> FindIdentities(
        string origin, IEnumerable<Did> persons, CancellationToken cancellation)
    {
        var found = persons.Select(did => this[$"{did}"])
            .Select(one => new FoundIdentity(one.Did, one.Record) { Devices = [.. one.Devices], Endpoints = one.Endpoints });
        return Task.FromResult<(IReadOnlyList<FoundIdentity>, ulong)>(([.. found], Height));
    }

    public Task<bool> HasHadKey(string origin, Did person, PublicKey key, CancellationToken cancellation) =>
        Task.FromResult(this[$"{person}"].AllKeys.Exists(one => one.PublicKey == key));

    public Task<List<byte[]?>> Read(string origin, IEnumerable<byte[]> keys, CancellationToken cancellation)
    {
        var friendships = Persons.SelectMany(one => one.Friends, (one, friend) => SocialKey.Friendship(one.Did, friend.Did))
            .ToList();
        var accepted = new FriendshipRecord(Persons[0].Did, IsAccepted: true, new EventCursor(1, 0)).ToBytes();
        return Task.FromResult(
            keys.Select(key => friendships.Exists(one => one.SequenceEqual(key)) ? accepted : null).ToList());
    }

    public Task<MovePage?> ListMoves(string origin, EventCursor from, int limit, CancellationToken cancellation) =>
        Task.FromResult<MovePage?>(new MovePage(
            [.. moves.Where(move => move.Height >= from.Height).Select(move => move.Person)],
                new EventCursor(Height + 1, 0)));

    public Task<bool> MayLiveHere(Did person, CancellationToken cancellation) => Task.FromResult(true);

    public Task<List<Did>> ListInvited(int limit, CancellationToken cancellation) => Task.FromResult<List<Did>>([]);

    public Task Require(Did person, CancellationToken cancellation) => Task.CompletedTask;

    public Task<bool> IsBlocked(Did person, Did other, CancellationToken cancellation) =>
        Task.FromResult(this[$"{person}"].Blocked.Any(one => one.Did == other));

    public Task<IReadOnlySet<string>> ListBlocked(Did person, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlySet<string>>(this[$"{person}"].Blocked.Select(one => one.Id).ToHashSet());
}

/// <summary>The chain as one person's device reads it.</summary>
/// <param name="settle">Lets the operators act on a change.</param>
internal sealed class HistoryChainClient(HistoryChain chain, HistoryPerson self, Func<Task> settle) : IDeviceChain
{
    public Task<bool> ProveErasedAsync(Did person, CancellationToken cancellation) => Task.FromResult(false);

    public Task<V1.BatchGetIdentitiesResponse> GetIdentitiesAsync(IReadOnlyList<Did> persons, CancellationToken cancellation)
    {
        var identities = persons.Select(did => chain[$"{did}"]).Select(person => new V1.GetIdentityResponse
        {
            SigningKey = $"{Did.OfKey(person.SigningKey.PublicKey)}",
            Devices =
                { person.Devices.Select(one => new V1.DeviceEntry { Key = $"{Did.OfKey(one.Key)}", Purpose = one.Purpose }) },
        });
        return Task.FromResult(new V1.BatchGetIdentitiesResponse { Height = chain.Height, Identities = { identities } });
    }

    public Task<IReadOnlyList<ProvenIdentity>> ProveIdentitiesAsync(
        IReadOnlyList<Did> persons, ulong minHeight, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<ProvenIdentity>>(
        [
            .. persons.Select(did => chain[$"{did}"])
                .Select(one => new ProvenIdentity(
                one.Did, one.Record, [.. one.Devices], one.Endpoints, chain.Height, default) { TimeMs = (long)chain.Height }),
        ]);

    public Task<KeyStanding?> ProveFormerKeyAsync(Did person, PublicKey key, CancellationToken cancellation) =>
        Task.FromResult<KeyStanding?>(
            chain[$"{person}"].AllKeys.Exists(one => one.PublicKey == key)
                ? new KeyStanding(IsAgent: false, IsFormer: true) : null);

    /// <summary>This chain never goes back, so only an addition makes it show a key again.</summary>
    public Task<bool> ProveAddedSinceAsync(Did person, PublicKey key, long sinceMs, CancellationToken cancellation) =>
        Task.FromResult(true);

    public Task<long?> FindKeyChangeMsAsync(Did person, CancellationToken cancellation) =>
        Task.FromResult(chain[$"{person}"].KeyChangedMs);

    public Task<List<string>> ProveFriendsAsync(bool waits, CancellationToken cancellation) =>
        Task.FromResult(self.Friends.Select(one => one.Id).ToList());

    public Task<HashSet<string>> ListBlockedAsync(CancellationToken cancellation) =>
        Task.FromResult(self.Blocked.Select(one => one.Id).ToHashSet());

    public Task SetEndpointsAsync(IReadOnlyList<ServiceEndpoint> endpoints, CancellationToken cancellation)
    {
        chain.SetEndpoints(self, endpoints);
        return settle();
    }
}

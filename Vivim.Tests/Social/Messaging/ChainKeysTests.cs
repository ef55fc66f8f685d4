using Vivim.Client;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

public sealed class ChainKeysTests
{
    private static readonly PublicKey Stolen = Person.KeyOf("stolen").PublicKey;
    private static readonly PublicKey Fresh = Person.KeyOf("fresh").PublicKey;
    private static readonly Did Alma = Vivim.Client.Person.DidOf(Fresh);

    [Fact]
    public async Task A_proof_from_before_a_key_was_added_does_not_date_its_revocation()
    {
        Look[] looks = [new(200, Stolen), new(100, Fresh), new(300, Fresh)];

        Assert.False(await CountsStolenAsync(isMined: false, [.. looks, new(400, Stolen, AddedMs: 150)]));
        Assert.True(await CountsStolenAsync(isMined: false, [.. looks, new(400, Stolen, AddedMs: 350)]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_on_a_mined_chain_an_addition_may_be_older_than_a_proof_that_lacks_it(bool isMined)
    {
        Look[] looks = [new(100, Stolen), new(200, Fresh), new(300, Fresh, Claimed: Stolen), new(400, Stolen, AddedMs: 250)];

        Assert.Equal(isMined, await CountsStolenAsync(isMined, looks));
    }

    private static async Task<bool> CountsStolenAsync(bool isMined, Look[] looks)
    {
        using var folder = new TemporaryFolder();
        using var store = await DeviceStore.OpenAsync(folder.PathOf("device.db"), default);
        var counts = false;
        foreach (var look in looks)
        {
            var keys = new ChainKeys(look, store, TimeProvider.System, isMined);
            await keys.LoadMissingAsync([$"{Alma}"], default);
            store.Commit();
            counts = keys[$"{Alma}"].Keys.ContainsKey(Stolen);
        }

        return counts;
    }

    /// <summary>A node that proves one signing key at a block time, and may claim another.</summary>
    private sealed record Look(long TimeMs, PublicKey Proven, PublicKey? Claimed = null, long AddedMs = 0) : IDeviceChain
    {
        public Task<V1.BatchGetIdentitiesResponse> GetIdentitiesAsync(IReadOnlyList<Did> persons, CancellationToken cancellation)
        {
            var identity = new V1.GetIdentityResponse { SigningKey = $"{Did.OfKey(Claimed ?? Proven)}" };
            return Task.FromResult(new V1.BatchGetIdentitiesResponse { Identities = { identity } });
        }

        public Task<IReadOnlyList<ProvenIdentity>> ProveIdentitiesAsync(
            IReadOnlyList<Did> persons, ulong minHeight, CancellationToken cancellation) =>
            Task.FromResult<IReadOnlyList<ProvenIdentity>>(
                [new(Alma, new IdentityRecord(Proven, [Proven], 1), [], [], 1, default) { TimeMs = TimeMs }]);

        public Task<bool> ProveAddedSinceAsync(Did person, PublicKey key, long sinceMs, CancellationToken cancellation) =>
            Task.FromResult(AddedMs >= sinceMs);

        public Task<KeyStanding?> ProveFormerKeyAsync(Did person, PublicKey key, CancellationToken cancellation) =>
            throw new NotSupportedException();

        public Task<bool> ProveErasedAsync(Did person, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<long?> FindKeyChangeMsAsync(Did person, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<List<string>> ProveFriendsAsync(bool waits, CancellationToken cancellation) => throw new NotSupportedException();

        public Task<HashSet<string>> ListBlockedAsync(CancellationToken cancellation) => throw new NotSupportedException();

        public Task SetEndpointsAsync(IReadOnlyList<ServiceEndpoint> endpoints, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}

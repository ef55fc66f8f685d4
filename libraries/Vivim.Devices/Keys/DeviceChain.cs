using Vivim.Client;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Keys;

/// <summary>What a device asks its node beside the calls for mailboxes. Only a method named Prove verifies.</summary>
internal interface IDeviceChain
{
    /// <summary>Reads up to 50 identities at the node's latest height.</summary>
    Task<BatchGetIdentitiesResponse> GetIdentitiesAsync(IReadOnlyList<Did> persons, CancellationToken cancellation);

    /// <summary>Reads up to 50 identities in the last certified state.</summary>
    /// <param name="minHeight">The height to wait for, or 0.</param>
    Task<IReadOnlyList<ProvenIdentity>> ProveIdentitiesAsync(
        IReadOnlyList<Did> persons, ulong minHeight, CancellationToken cancellation);

    /// <inheritdoc cref="FormerKeys.ProveAsync"/>
    Task<KeyStanding?> ProveFormerKeyAsync(Did person, PublicKey key, CancellationToken cancellation);

    /// <inheritdoc cref="VivimClient.ProveAddedSinceAsync"/>
    Task<bool> ProveAddedSinceAsync(Did person, PublicKey key, long sinceMs, CancellationToken cancellation);

    /// <summary>Whether a person has deleted their account, and nothing can restore it any more.</summary>
    Task<bool> ProveErasedAsync(Did person, CancellationToken cancellation);

    /// <summary>Returns when a person's signing key was last replaced, or null if it never was.</summary>
    Task<long?> FindKeyChangeMsAsync(Did person, CancellationToken cancellation);

    /// <summary>Lists the friends of the device's person.</summary>
    /// <param name="waits">Whether to wait until a friendship of the last block can be proven.</param>
    Task<List<string>> ProveFriendsAsync(bool waits, CancellationToken cancellation);

    /// <summary>Lists whom the device's person has blocked.</summary>
    Task<HashSet<string>> ListBlockedAsync(CancellationToken cancellation);

    /// <summary>Replaces the person's endpoints, and waits for the commit.</summary>
    Task SetEndpointsAsync(IReadOnlyList<ServiceEndpoint> endpoints, CancellationToken cancellation);
}

/// <inheritdoc/>
internal sealed class DeviceChain(VivimClient client, SigningKey ownKey, Did self, GenesisFile genesis) : IDeviceChain
{
    public Task<BatchGetIdentitiesResponse> GetIdentitiesAsync(IReadOnlyList<Did> persons, CancellationToken cancellation) =>
        client.GetIdentitiesAsync(persons, cancellation);

    public Task<IReadOnlyList<ProvenIdentity>> ProveIdentitiesAsync(
        IReadOnlyList<Did> persons, ulong minHeight, CancellationToken cancellation)
    {
        client.RequireHeight(minHeight);
        return client.ProveIdentitiesAsync(persons, genesis, cancellation);
    }

    public Task<KeyStanding?> ProveFormerKeyAsync(Did person, PublicKey key, CancellationToken cancellation) =>
        FormerKeys.ProveAsync(client, genesis, person, key, cancellation);

    public Task<bool> ProveAddedSinceAsync(Did person, PublicKey key, long sinceMs, CancellationToken cancellation) =>
        client.ProveAddedSinceAsync(person, key, sinceMs, genesis, cancellation);

    public async Task<bool> ProveErasedAsync(Did person, CancellationToken cancellation)
    {
        var key = SocialKey.Deletion(person);
        var facts = await client.ProveFactsAsync([key], genesis, cancellation);
        return DeletionRecord.FromState(facts.ValueOf(key)?.ToArray())?.OpenUntilMs < facts.Header.TimeMs;
    }

    public async Task<long?> FindKeyChangeMsAsync(Did person, CancellationToken cancellation)
    {
        var entries = (await client.GetKeyHistoryAsync(person, genesis: null, cancellation))?.Entries ?? [];
        return entries.Zip(entries.Skip(1))
            .Where(pair => pair.First.Keys.SigningKey != pair.Second.Keys.SigningKey)
            .Select(pair => (long?)pair.Second.TimeMs)
            .LastOrDefault();
    }

    public async Task<List<string>> ProveFriendsAsync(bool waits, CancellationToken cancellation)
    {
        if (waits) client.RequireHeight((await client.AwaitCertifiedAsync(cancellation)).CertifiedHeight);
        return await Friends.ProveAsync(client, genesis, self, cancellation);
    }

    public async Task<HashSet<string>> ListBlockedAsync(CancellationToken cancellation)
    {
        var preferences = await client.Feeds(ownKey).PreferencesAsync(cancellation);
        return [.. preferences.Where(one => one.Kind == PreferenceKind.Block).Select(one => one.Name)];
    }

    public async Task SetEndpointsAsync(IReadOnlyList<ServiceEndpoint> endpoints, CancellationToken cancellation)
    {
        var person = await client.AsAsync(ownKey, self, cancellation);
        await person.SetEndpointsAsync(endpoints, cancellation);
    }
}

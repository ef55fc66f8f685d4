using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Keys;

/// <summary>What the chain says of a key that has signed for a person.</summary>
/// <param name="IsFormer">It was the person's, and is no longer.</param>
internal readonly record struct KeyStanding(bool IsAgent, bool IsFormer);

/// <summary>A person as the chain proves them now.</summary>
/// <param name="Keys">The keys that may use messages.</param>
/// <param name="LatestHeight">The node's own height, which may not be certified yet.</param>
/// <param name="Unproven">The keys that the node shows only in blocks that are not certified yet.</param>
internal sealed record PersonKeys(
    ProvenIdentity Identity,
    IReadOnlyDictionary<PublicKey, KeyStanding> Keys,
    ulong LatestHeight,
    IReadOnlySet<PublicKey> Unproven);

/// <summary>
/// Says which keys speak for a person, for the length of one operation. A key counts only with a proof against the
/// genesis. To drop one, the node's word is enough, so a removal holds before its block is certified.
/// </summary>
internal sealed class ChainKeys(IDeviceChain chain, DeviceStore store, TimeProvider clock, bool isMined)
{
    /// <summary>The most persons in one proof.</summary>
    public const int BatchSize = 50;

    private const int MaxPolls = 20;

    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<string, PersonKeys> persons = new(StringComparer.Ordinal);
    private readonly Dictionary<string, KnownKeys> known = new(StringComparer.Ordinal);
    private readonly HashSet<(string Person, PublicKey Key)> disproven = [];

    /// <summary>A person who has been loaded.</summary>
    public PersonKeys this[string person] => persons[person];

    /// <summary>Reads the persons anew, in order to encrypt to them. It waits briefly for the proof of a new key.</summary>
    public async Task LoadAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        foreach (var batch in names.Chunk(BatchSize))
        {
            await ReadAsync(batch, minHeight: 0, cancellation);
            // A device that is left out asks for the message later.
            for (var poll = 0; poll < MaxPolls && batch.Any(name => persons[name].Unproven.Count > 0); poll++)
            {
                await Task.Delay(PollPause, clock, cancellation);
                await ReadAsync(batch, minHeight: 0, cancellation);
            }
        }
    }

    /// <summary>Takes what an earlier operation has read, unless any operation has seen one of those keys revoked since.</summary>
    public bool TryRecall(IReadOnlyDictionary<string, PersonKeys> earlier)
    {
        var seen = earlier.SelectMany(person => person.Value.Keys.Keys.Select(key => FindKnown(person.Key, key)));
        if (!seen.All(key => key is { RevokedMs: 0, RevokedHeight: 0 })) return false;
        foreach (var (person, keys) in earlier) persons[person] = keys;
        return true;
    }

    /// <summary>Reads the device's person, and waits only if its own key has no proof yet.</summary>
    public async Task LoadSelfAsync(string self, PublicKey key, CancellationToken cancellation)
    {
        await ReadAsync([self], minHeight: 0, cancellation);
        if (persons[self].Unproven.Contains(key)) await ReadAsync([self], persons[self].LatestHeight, cancellation);
    }

    /// <summary>Reads the persons that this operation has not read yet. It waits for no block.</summary>
    public async Task LoadMissingAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        foreach (var batch in names.Distinct().Where(name => !persons.ContainsKey(name)).ToList().Chunk(BatchSize))
        {
            await ReadAsync(batch, minHeight: 0, cancellation);
        }
    }

    /// <summary>Checks that persons exist. It waits for the proof of somebody who has just registered.</summary>
    /// <exception cref="VivimException">DID_UNKNOWN.</exception>
    public async Task RequireRegisteredAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        await LoadMissingAsync(names, cancellation);
        foreach (var name in names.Where(name => persons[name].Identity.Identity is null))
        {
            if (persons[name].Unproven.Count > 0) await ReadAsync([name], persons[name].LatestHeight, cancellation);
            if (persons[name].Identity.Identity is not null) continue;
            throw new VivimException(ErrorReason.DidUnknown.Name, $"{name} is not registered");
        }
    }

    /// <summary>Lists the loaded persons who have had another key, and whose signing key is not yet announced.</summary>
    public List<string> ListUnannounced() =>
    [
        .. from loaded in persons
           let record = ReadKnown(loaded.Key)
           where loaded.Value.Identity.Identity is { } identity
               // Until its change is certified, the proof still shows the former key.
               && loaded.Value.Keys.ContainsKey(identity.SigningKey)
               && !record.Announced.Span.SequenceEqual(identity.SigningKey.Bytes)
               && record.Keys.Any(seen => !loaded.Value.Keys.ContainsKey(new PublicKey(seen.Key.Span)))
           select loaded.Key,
    ];

    /// <summary>Notes that the conversations show a loaded person's signing key.</summary>
    public void MarkAnnounced(string person)
    {
        known[person].Announced = ByteString.CopyFrom(persons[person].Identity.Identity!.SigningKey.Bytes);
        store.StageRecord(person, known[person]);
    }

    /// <summary>Returns null if the entry's key has never been allowed to send for its sender.</summary>
    /// <exception cref="VivimException">NODE_BEHIND or NOT_YET_CERTIFIED: the node cannot show that yet.</exception>
    public async Task<KeyStanding?> VerifyAsync(CircleEntry entry, CancellationToken cancellation)
    {
        var person = entry.Body.Sender;
        if (!persons.TryGetValue(person, out var loaded) || IsTooOld(loaded) || loaded.Unproven.Contains(entry.Key))
        {
            await LoadAsync([person], cancellation);
        }

        if (persons[person].Keys.TryGetValue(entry.Key, out var standing)) return standing;
        if (persons[person].Unproven.Contains(entry.Key))
        {
            throw new VivimException(ErrorReason.NotYetCertified.Name, $"a new key of {person} has no proof yet");
        }

        if (FindKnown(person, entry.Key) is { } seen) return new KeyStanding(seen.IsAgent, IsFormer: true);
        if (IsTooOld(persons[person]))
        {
            throw new VivimException(ErrorReason.NodeBehind.Name, $"the node has not reached height {entry.Body.Height}");
        }

        if (disproven.Contains((person, entry.Key))) return null;
        if (await chain.ProveFormerKeyAsync(entry.Sender, entry.Key, cancellation) is not { } former)
        {
            disproven.Add((person, entry.Key));
            return null;
        }

        Add(person, entry.Key, former);
        NoteRevoked(persons[person].Identity, FindKnown(person, entry.Key)!);
        store.StageRecord(person, known[person]);
        return former;

        bool IsTooOld(PersonKeys keys) => keys.LatestHeight < entry.Body.Height && !keys.Keys.ContainsKey(entry.Key);
    }

    private HashSet<PublicKey> ListClaimedKeys(GetIdentityResponse identity)
    {
        var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var devices = identity.Devices.Where(device => device.Purpose is Device.MessagesPurpose or Device.AgentMessagesPurpose
            && (device.LastHeight == 0 || device.LastHeight > identity.Height)
            && (device.EndMs == 0 || device.EndMs > nowMs));
        HashSet<PublicKey> keys = [];
        foreach (var text in devices.Select(device => device.Key).Append(identity.SigningKey))
        {
            if (Did.TryParseKey(text, out var key)) keys.Add(key);
        }

        return keys;
    }

    private static Dictionary<PublicKey, KeyStanding> ListProvenKeys(ProvenIdentity identity)
    {
        var keys = identity.Devices.Where(device => device.UsesMessages && device.IsValidAt(identity.Height + 1, identity.TimeMs))
            .ToDictionary(device => device.Key, device => new KeyStanding(device.IsAgent, IsFormer: false));
        if (identity.Identity is { } record) keys[record.SigningKey] = default;
        return keys;
    }

    /// <summary>
    /// The latest proof counts, since an earlier one may be from before the key's addition.
    /// A proof that lacks the whole identity is from before its registration, and revokes nothing.
    /// </summary>
    private static void NoteRevoked(ProvenIdentity identity, KnownKey seen)
    {
        if (identity.Identity is not null) seen.RevokedMs = Math.Max(seen.RevokedMs, identity.TimeMs);
    }

    private async Task ReadAsync(string[] names, ulong minHeight, CancellationToken cancellation)
    {
        var batch = Array.ConvertAll(names, Did.Parse);
        var latest = await chain.GetIdentitiesAsync(batch, cancellation);
        foreach (var (i, identity) in (await chain.ProveIdentitiesAsync(batch, minHeight, cancellation)).Index())
        {
            var claimed = latest.Identities.ElementAtOrDefault(i) is { } listed ? ListClaimedKeys(listed) : [];
            var unrevoked = await RememberAsync(identity, claimed, cancellation);
            var keys = unrevoked.Where(key => claimed.Contains(key.Key)).ToDictionary();
            var unproven = identity.Height < latest.Height ? claimed.Except(ListProvenKeys(identity).Keys) : [];
            persons[names[i]] = new PersonKeys(identity, keys, latest.Height, unproven.ToHashSet());
        }
    }

    /// <summary>
    /// Notes the proven keys, and leaves out those that an earlier look has shown to be revoked. A chain that is restored
    /// shows such a key again, soon also at a greater height. So only a later operation that adds it takes it back.
    /// </summary>
    private async Task<Dictionary<PublicKey, KeyStanding>> RememberAsync(
        ProvenIdentity identity, HashSet<PublicKey> claimed, CancellationToken cancellation)
    {
        var person = identity.Did.ToString();
        var keys = ListProvenKeys(identity);
        var record = ReadKnown(person);
        var before = record.Clone();
        foreach (var (key, standing) in keys.Where(one => FindKnown(person, one.Key) is null)) Add(person, key, standing);
        foreach (var seen in record.Keys)
        {
            var key = new PublicKey(seen.Key.Span);
            if (!keys.ContainsKey(key))
            {
                // A mined proof is later than the blocks that are not final yet, and one of them may add the key again.
                if (!isMined || seen.RevokedMs == 0 || !claimed.Contains(key)) NoteRevoked(identity, seen);
            }
            else if (await IsStillRevokedAsync(identity, seen, cancellation))
            {
                keys.Remove(key);
            }
            else
            {
                seen.RevokedMs = 0;
                seen.RevokedHeight = 0;
            }
        }

        // A new key cannot open the earlier requests.
        if (record.Keys.Count > before.Keys.Count) store.Stage(sql => GapTable.MakeDue(sql, person));
        if (!record.Equals(before)) store.StageRecord(person, record);
        return keys;
    }

    private async Task<bool> IsStillRevokedAsync(ProvenIdentity identity, KnownKey seen, CancellationToken cancellation)
    {
        if (seen.RevokedMs == 0) return seen.RevokedHeight > identity.Height;
        return identity.TimeMs <= seen.RevokedMs
            || !await chain.ProveAddedSinceAsync(identity.Did, new PublicKey(seen.Key.Span), seen.RevokedMs, cancellation);
    }

    private void Add(string person, PublicKey key, KeyStanding standing) =>
        ReadKnown(person).Keys.Add(new KnownKey { Key = ByteString.CopyFrom(key.Bytes), IsAgent = standing.IsAgent });

    private KnownKey? FindKnown(string person, PublicKey key) =>
        ReadKnown(person).Keys.FirstOrDefault(seen => seen.Key.Span.SequenceEqual(key.Bytes));

    private KnownKeys ReadKnown(string person) =>
        known.TryGetValue(person, out var record) ? record : known[person] = store.ReadRecord(person, KnownKeys.Parser);
}

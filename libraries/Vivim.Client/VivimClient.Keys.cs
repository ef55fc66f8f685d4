using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Finding the identity of a key or a recovery code, and reading its key operations.
public sealed partial class VivimClient
{
    /// <summary>A node could invent operations for ever. No thief can make this many within the undo window.</summary>
    private const int MaxKeyOperations = 10_000;

    /// <summary>Acts for an identity with its signing key, one of its devices, or one of its rotation keys.</summary>
    /// <param name="did">The did:vivim. If it is null, the node says which identity the key signs for.</param>
    /// <exception cref="VivimException">SENDER_UNKNOWN: there is no such identity.</exception>
    public async Task<Person> AsAsync(SigningKey key, Did? did = null, CancellationToken cancellationToken = default)
    {
        var own = Did.OfKey(key.PublicKey);
        var found = await GetIdentityAsync(did ?? own, cancellationToken).ConfigureAwait(false);
        if (!found.Found) throw new VivimException(ErrorReason.SenderUnknown.Name, $"{did ?? own} is not registered: register first");
        var lastHeight = found.Devices.FirstOrDefault(device => device.Key == own.ToString())?.LastHeight ?? 0;
        return new Person(this, key, did ?? Did.Parse(found.Did), lastHeight);
    }

    /// <summary>The did:vivim of a recovery code, or null if this chain has none. The node learns nothing secret.</summary>
    public Task<Did?> FindAsync(RecoveryCode code, CancellationToken cancellationToken = default) =>
        CompleteDidAsync(code.DidPrefix.ToArray(), cancellationToken);

    /// <summary>Finds the did:vivim whose identifier begins with these 10 bytes, or null if there is none.</summary>
    public async Task<Did?> CompleteDidAsync(ReadOnlyMemory<byte> prefix, CancellationToken cancellationToken = default)
    {
        var request = new V1.CompleteDidRequest { Prefix = Convert.ToHexStringLower(prefix.Span), MinHeight = MinHeight };
        var answer = await CallAsync(o => identity.CompleteDidAsync(request, o), cancellationToken).ConfigureAwait(false);
        return Did.TryParse(answer.Did, out var did) && did.Identifier.Bytes.StartsWith(prefix.Span) ? did : null;
    }

    /// <summary>Proves that a key was once added as a person's device for messages. It may have been removed since.</summary>
    /// <returns>Null if neither the node nor its peers show such an addition.</returns>
    /// <exception cref="ProofException">The node's proof is invalid.</exception>
    public async Task<Device?> ProveDeviceAsync(
        Did person, PublicKey key, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var request = new V1.GetDeviceProofRequest { Did = $"{person}", Key = $"{Did.OfKey(key)}", MinHeight = MinHeight };
        var answer = await CallAsync(o => identity.GetDeviceProofAsync(request, o), cancellationToken).ConfigureAwait(false);
        if (answer.Transaction is null) return null;
        var facts = await VerifyProofAsync(answer.Proof.Memory, genesis, cancellationToken).ConfigureAwait(false);
        return DeviceProof.Verify(answer.Transaction, facts, person, key);
    }

    /// <summary>Proves that a key operation or an <c>add_device</c> has given a person a key, at a block time or later.</summary>
    /// <returns>False if neither the node nor the peers that answer it show such a proof.</returns>
    /// <exception cref="ProofException">The node's proof is invalid.</exception>
    public async Task<bool> ProveAddedSinceAsync(
        Did person, PublicKey key, long sinceMs, GenesisFile genesis, CancellationToken cancellationToken = default)
    {
        var history = await GetKeyHistoryAsync(person, genesis, cancellationToken).ConfigureAwait(false);
        if (history?.Latest is { } latest && latest.Keys.SigningKey == key) return latest.TimeMs >= sinceMs;

        var request = new V1.GetDeviceProofRequest
        {
            Did = $"{person}",
            Key = $"{Did.OfKey(key)}",
            MinHeight = MinHeight,
            SinceMs = sinceMs,
        };
        try
        {
            var answer = await CallAsync(o => identity.GetDeviceProofAsync(request, o), cancellationToken).ConfigureAwait(false);
            if (answer.Transaction is null) return false;
            var facts = await VerifyProofAsync(answer.Proof.Memory, genesis, cancellationToken).ConfigureAwait(false);
            return DeviceProof.IsAddedSince(answer.Transaction, facts, person, key, sinceMs);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.NotAnswered.Name)
        {
            // A silent peer must not hold up a removal, or the messages to a whole circle.
            return false;
        }
    }

    /// <summary>Gets all key operations of a did:vivim, or null if it is not registered.</summary>
    /// <param name="genesis">
    /// Verifies every operation against this genesis, and that no later one exists in the last certified state.
    /// If it is null, the result is the node's claim about its latest state.
    /// </param>
    /// <exception cref="ProofException">The node's proof is invalid, or its list is no key log.</exception>
    public async Task<KeyHistory?> GetKeyHistoryAsync(Did did, GenesisFile? genesis = null, CancellationToken cancellationToken = default)
    {
        var entries = new List<KeyLogEntry>();
        while (entries.Count < MaxKeyOperations)
        {
            var request = new V1.ListKeyOperationsRequest
            {
                Did = did.ToString(),
                From = (uint)entries.Count,
                Prove = genesis is not null,
                MinHeight = MinHeight,
            };
            var page = await CallAsync(o => identity.ListKeyOperationsAsync(request, o), cancellationToken)
                .ConfigureAwait(false);
            var proven = genesis is null
                ? null
                : await VerifyAsync(page.Proof, genesis, request.MinHeight, cancellationToken).ConfigureAwait(false);
            foreach (var listed in page.Operations)
            {
                var entry = proven is null ? KeyLogEntry.FromMessage(listed) : NextProven(proven);
                if (entry is null || entry.Number != entries.Count || entry.Previous > entry.Number)
                    throw new ProofException($"the node lists something else where key operation {entries.Count} is due");
                entries.Add(entry);
            }

            if (page.HasMore && page.Operations.Count > 0) continue;
            if (proven is not null && NextProven(proven) is not null) throw new ProofException("the node leaves out a key operation");
            if (entries.Count == 0) return null;
            if (proven is null || genesis is null) return new KeyHistory(did, entries, page.Height, page.BlockTimeMs);
            var timeMs = await GetProvenTimeAsync(proven, genesis, cancellationToken).ConfigureAwait(false);
            return new KeyHistory(did, entries, proven.Height, timeMs);
        }

        throw new ProofException($"the node lists more than {MaxKeyOperations} key operations");

        KeyLogEntry? NextProven(ProvenFacts facts) => KeyLogEntry.Read(key => facts.ValueOf(key)?.ToArray(), did, (uint)entries.Count);
    }
}

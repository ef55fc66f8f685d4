using Vivim.Chain.Queries;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Replicas.Graph;

namespace Vivim.Social.Moderation.Reports;

/// <summary>A key that has been allowed to write a person's messages.</summary>
internal sealed record AuthorKey(bool IsFormer, bool IsAgent);

/// <summary>Finds authors' keys on the chain. Former ones count, or removing a device would undo its messages.</summary>
internal sealed class AuthorKeys(IChain chain, IDeviceProofs devices, TimeProvider clock)
{
    private const string Origin = "reports";

    public string ChainId => chain.Genesis.ChainId;

    /// <returns>Null if the node cannot show that the key has been the person's.</returns>
    public async Task<AuthorKey?> Find(Did person, PublicKey key, CancellationToken cancellation)
    {
        var (identity, height, _) = await chain.Identities.Find(Origin, person, prove: false, cancellation);
        if (identity.Record is not { } record) return null;
        if (record.SigningKey == key) return new AuthorKey(IsFormer: false, IsAgent: false);
        if (identity.Devices.FirstOrDefault(one => one.Key == key && one.UsesMessages) is { } device)
        {
            var nowMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
            return new AuthorKey(IsFormer: !device.IsValidAt(height + 1, nowMs), device.IsAgent);
        }

        return await WasSigningKey(person, key, cancellation)
            ? new AuthorKey(IsFormer: true, IsAgent: false)
            : await FindRemovedDevice(person, key, cancellation);
    }

    private async Task<bool> WasSigningKey(Did person, PublicKey key, CancellationToken cancellation)
    {
        for (var from = 0U; ;)
        {
            var page = (await chain.Identities.KeyLog(Origin, person, from, prove: false, cancellation)).Value;
            if (page.Entries.Any(entry => entry.Keys.SigningKey == key)) return true;
            if (!page.HasMore) return false;
            from += (uint)page.Entries.Count;
        }
    }

    private async Task<AuthorKey?> FindRemovedDevice(Did person, PublicKey key, CancellationToken cancellation)
    {
        try
        {
            var request = new GetDeviceProofRequest { Did = $"{person}", Key = $"{Did.OfKey(key)}" };
            return (await devices.Find(Origin, request, cancellation)).Transaction is { } addition
                && TransactionEnvelope.FromMessage(addition) is { } envelope
                && Transaction.TryDecode(envelope, out var transaction, out _)
                && DeviceProof.FindAdded(transaction, person, key) is { } device
                    ? new AuthorKey(IsFormer: true, device.IsAgent)
                    : null;
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.NotAnswered || e.Reason == ErrorReason.InvalidArgument)
        {
            // Neither a silent peer nor the author's choice of a key may stop a report.
            return null;
        }
    }
}

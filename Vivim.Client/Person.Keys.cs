using Google.Protobuf;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

// Key operations, devices and endpoints (docs/spec/keys.md).
public sealed partial class Person
{
    /// <summary>
    /// As a rotation key, gives the identity new keys, and waits for the receipt. This removes all devices and endpoints.
    /// For 72 hours, a stronger rotation key can undo it.
    /// </summary>
    /// <inheritdoc cref="ReplaceKeysAsync" path="/param"/>
    /// <exception cref="VivimException">The node refused the transaction with a reason such as SIGNER_NOT_AUTHORIZED.</exception>
    public async Task<V1.TransactionReceipt> RotateAsync(
        SigningKey signingKey, IEnumerable<PublicKey> rotationKeys, CancellationToken cancellationToken = default)
    {
        var history = await HistoryAsync(cancellationToken).ConfigureAwait(false);
        return await ReplaceKeysAsync(history.Latest, signingKey, rotationKeys, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// As a rotation key, undoes all that weaker keys did in the last 72 hours, gives the identity new keys, and waits for the receipt.
    /// It believes the node's history. Check the outcome with <see cref="VivimClient.GetKeyHistoryAsync"/> and a genesis.
    /// </summary>
    /// <inheritdoc cref="ReplaceKeysAsync" path="/param"/>
    /// <exception cref="VivimException">NOTHING_TO_UNDO, or the node refused the transaction.</exception>
    public async Task<V1.TransactionReceipt> UndoAsync(
        SigningKey signingKey, IEnumerable<PublicKey> rotationKeys, CancellationToken cancellationToken = default)
    {
        var history = await HistoryAsync(cancellationToken).ConfigureAwait(false);
        var oldest = history.UndoableBy(key.PublicKey).FirstOrDefault()
            ?? throw new VivimException("NOTHING_TO_UNDO", $"no weaker key has changed the keys of {Did} in the last 72 hours");
        return await ReplaceKeysAsync(history.PreviousOf(oldest), signingKey, rotationKeys, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// As a rotation key, replaces all keys of the identity, and waits for the receipt. This removes all devices and endpoints.
    /// </summary>
    /// <param name="previous">The operation to follow. If it is not the latest, all later operations are undone.</param>
    /// <param name="signingKey">The new signing key, which signs its consent here.</param>
    /// <param name="rotationKeys">The new rotation keys, strongest first.</param>
    /// <exception cref="VivimException">The node refused the transaction with a reason such as KEY_TOO_WEAK or UNDO_TOO_LATE.</exception>
    public async Task<V1.TransactionReceipt> ReplaceKeysAsync(
        KeyLogEntry previous, SigningKey signingKey, IEnumerable<PublicKey> rotationKeys, CancellationToken cancellationToken = default)
    {
        var chainId = (await client.GetStatusAsync(cancellationToken).ConfigureAwait(false)).ChainId;
        var operation = new V1.KeyOperation
        {
            Identity = Did.ToString(),
            Previous = previous.Number,
            PreviousKeys = ByteString.CopyFrom(previous.Keys.Hash.Bytes),
            SigningKey = TextOf(signingKey.PublicKey),
            RotationKeys = { rotationKeys.Select(TextOf) },
            Consent = ByteString.CopyFrom(KeyConsent.Sign(signingKey, Did, chainId).Bytes),
        };
        return await ExecuteNextAsync(KeyDid, new() { KeyOperation = operation }, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>As the signing key, lets a device act for the identity, and waits for the receipt.</summary>
    /// <param name="consent">The device makes it with <see cref="KeyConsent.Sign"/>.</param>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with KEY_IN_USE or TOO_MANY_DEVICES.</exception>
    public Task<V1.TransactionReceipt> AddDeviceAsync(Device device, Signature consent, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(
            Did, new() { AddDevice = new() { Device = device.ToMessage(), Consent = ByteString.CopyFrom(consent.Bytes) } },
            cancellationToken);

    /// <summary>As the signing key, removes a device, and waits for the receipt.</summary>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with DEVICE_UNKNOWN.</exception>
    public Task<V1.TransactionReceipt> RemoveDeviceAsync(PublicKey device, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { RemoveDevice = new() { Key = TextOf(device) } }, cancellationToken);

    /// <summary>As the signing key, replaces all service endpoints with at most 8 others, and waits for the receipt.</summary>
    /// <exception cref="VivimException">The node refused the transaction.</exception>
    public Task<V1.TransactionReceipt> SetEndpointsAsync(
        IEnumerable<ServiceEndpoint> endpoints, CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(
            Did, new() { SetEndpoints = new() { Endpoints = { endpoints.Select(endpoint => endpoint.ToMessage()) } } }, cancellationToken);

    /// <summary>
    /// As the signing key, deletes the account, and waits for the receipt. It needs rules-version 4.
    /// For 72 hours, <see cref="RotateAsync"/> by the recovery key undoes it. Then the nodes erase the account's data.
    /// </summary>
    /// <exception cref="VivimException">The node refused the transaction.</exception>
    public Task<V1.TransactionReceipt> DeleteAccountAsync(CancellationToken cancellationToken = default) =>
        ExecuteNextAsync(Did, new() { DeleteAccount = new() }, cancellationToken);

    private async Task<KeyHistory> HistoryAsync(CancellationToken cancellationToken) =>
        await client.GetKeyHistoryAsync(Did, genesis: null, cancellationToken).ConfigureAwait(false)
        ?? throw new VivimException(ErrorReason.SenderUnknown.Name, $"{Did} is not registered: register first");
}

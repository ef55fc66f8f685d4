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

    /// <summary>
    /// As the signing key, lets a device act for the identity, and waits for the receipt.
    /// The chain gets a neutral name. The device's own is kept as a preference, if the person lives at this operator.
    /// </summary>
    /// <param name="consent">The device makes it with <see cref="KeyConsent.Sign"/>.</param>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with KEY_IN_USE or TOO_MANY_DEVICES.</exception>
    public async Task<V1.TransactionReceipt> AddDeviceAsync(Device device, Signature consent, CancellationToken cancellationToken = default)
    {
        if (device.Problem is { } problem) throw new VivimException(ErrorReason.Malformed.Name, problem);
        var addition = new V1.AddDevice
        {
            Device = (device with { Name = device.PublicName }).ToMessage(),
            Consent = ByteString.CopyFrom(consent.Bytes),
        };

        // The name comes first, for the warning that the person's other devices will show.
        await TryNameDeviceAsync(device.Key, device.Name, cancellationToken).ConfigureAwait(false);
        return await ExecuteNextAsync(Did, new() { AddDevice = addition }, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>As the signing key, removes a device, and waits for the receipt.</summary>
    /// <exception cref="VivimException">The node refused the transaction, or it failed with DEVICE_UNKNOWN.</exception>
    public async Task<V1.TransactionReceipt> RemoveDeviceAsync(PublicKey device, CancellationToken cancellationToken = default)
    {
        var receipt = await ExecuteNextAsync(Did, new() { RemoveDevice = new() { Key = TextOf(device) } }, cancellationToken)
            .ConfigureAwait(false);
        await TryNameDeviceAsync(device, "", cancellationToken).ConfigureAwait(false);
        return receipt;
    }

    /// <summary>Lists the person's devices, under the names that they have given them where this key may read those.</summary>
    public async Task<IReadOnlyList<V1.DeviceEntry>> ListDevicesAsync(CancellationToken cancellationToken = default)
    {
        var devices = (await client.GetIdentityAsync(Did, cancellationToken).ConfigureAwait(false)).Devices;
        try
        {
            var preferences = await client.Feeds(key).PreferencesAsync(cancellationToken).ConfigureAwait(false);
            var names = preferences.Where(one => one.Kind == V1.PreferenceKind.DeviceName).ToLookup(one => one.Name, one => one.Value);
            foreach (var device in devices) device.Name = names[device.Key].FirstOrDefault(device.Name);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.SignerNotAuthorized.Name || e.Reason == ErrorReason.NotAPerson.Name)
        {
            // The neutral names stay.
        }

        return devices;
    }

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

    /// <summary>A device works without its name, so an operator that refuses it prevents nothing.</summary>
    private async Task TryNameDeviceAsync(PublicKey device, string name, CancellationToken cancellationToken) =>
        await client.Feeds(key).PreferAsync(V1.PreferenceKind.DeviceName, TextOf(device), name, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<KeyHistory> HistoryAsync(CancellationToken cancellationToken) =>
        await client.GetKeyHistoryAsync(Did, genesis: null, cancellationToken).ConfigureAwait(false)
        ?? throw new VivimException(ErrorReason.SenderUnknown.Name, $"{Did} is not registered: register first");
}

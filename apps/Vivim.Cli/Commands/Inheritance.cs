using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Commands.Talking;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands;

/// <summary>
/// Gives a key what this machine has stored for the keys that it has replaced. No operator has a copy of what those had yet
/// to send, and they can no longer send it.
/// </summary>
internal static class Inheritance
{
    /// <summary>Inherits after a key operation, which has also removed all devices. A failure only warns.</summary>
    /// <param name="history">Its latest operation has made the heir the signing key.</param>
    /// <param name="devices">The keys of the removed devices.</param>
    public static async Task TryTakeAsync(
        CommandContext context,
        SigningKey heir,
        KeyHistory history,
        IEnumerable<PublicKey> devices,
        CancellationToken cancellationToken)
    {
        // The latest one here has inherited from those before it, whose stores are stale.
        var signingKeys = history.Entries.SkipLast(1).Select(entry => entry.Keys.SigningKey).Where(HasStores).TakeLast(1);
        var formerKeys = signingKeys.Union(devices.Where(HasStores)).ToList();
        if (formerKeys.Count == 0) return;
        try
        {
            using var device = await DeviceFolder.OpenAsync(context, heir, cancellationToken);
            foreach (var former in formerKeys) await TakeAsync(context, device, former, cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            context.Terminal.Warn($"your unsent drafts and messages are not handed over, so repeat this command: {e.Message}");
        }

        bool HasStores(PublicKey key) =>
            Directory.Exists(DeviceFolder.PathOf(context, key)) || Directory.Exists(ReplicaFolder.PathOf(context, key));
    }

    /// <summary>Takes over one former key's messages, replica and preferences. It skips a key that another person uses here.</summary>
    public static async Task TakeAsync(
        CommandContext context, MessageDevice device, PublicKey former, CancellationToken cancellationToken)
    {
        var heir = device.Options.Key;

        // The messages come first, since their store has the keys that open the replica's changes.
        var messages = DeviceFolder.StoreOf(context, former, device.Genesis);
        if (OfflineIdentity.Find(messages, device.Genesis.Hash) is { } owner && owner.Person != device.Person) return;
        if (File.Exists(messages)) await device.InheritAsync(messages, cancellationToken);
        if (File.Exists(ReplicaFolder.StoreOf(context, former)))
        {
            using var replica = await ReplicaFolder.OpenAsync(context, heir, cancellationToken);
            await replica.InheritAsync(ReplicaFolder.StoreOf(context, former), device, cancellationToken);
        }

        new PreferenceCopy(context, heir).Inherit(former);
    }
}

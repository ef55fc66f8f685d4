using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Faults.Traffic;

/// <summary>A person with a real device, who sends private messages and reads feeds at one node.</summary>
internal sealed class Correspondent(VivimClient node, SigningKey key, MessageDevice device) : IDisposable
{
    private readonly List<string> taken = [];
    private int attempts;

    /// <summary>The texts that the device has taken, and so must deliver.</summary>
    public IReadOnlyList<string> Taken => taken;

    /// <summary>The texts of all conversations on the device.</summary>
    public IEnumerable<string> Texts => device.History.List(new MessageQuery())
        .Where(message => message.Type == MessageType.Text)
        .Select(message => message.Content.Text);

    private Did Person => device.Person;

    /// <summary>Registers a person with a post and a mailbox.</summary>
    public static async Task<Correspondent> RegisterAsync(VivimClient node, WorkFolder folder, CancellationToken cancellation)
    {
        var key = SigningKey.Generate();
        var person = node.As(key);
        await person.RegisterAsync(cancellationToken: cancellation);
        await person.PostAsync(new Draft("hello"), cancellationToken: cancellation);
        var options = new DeviceOptions(node, key, person.Did, await node.GetGenesisAsync(cancellation));
        var device = await MessageDevice.OpenAsync(options, folder.PathOf($"{key.PublicKey}", "store.db"), cancellation);
        await device.SyncAsync(MailboxClaim.IfMissing, cancellation);
        return new Correspondent(node, key, device);
    }

    /// <summary>Sends one new text.</summary>
    public async Task SendAsync(Correspondent to, CancellationToken cancellation)
    {
        var text = $"{Person} {++attempts}";
        var draft = new SocialMessage { Type = MessageType.Text, Content = new() { Text = text } };
        await device.SendAsync(Conversation.With(to.Person), draft, lifetime: null, cancellation);
        taken.Add(text);
    }

    public Task SyncAsync(CancellationToken cancellation) => device.SyncAsync(MailboxClaim.IfMissing, cancellation);

    public Task MuteAsync(Correspondent other, CancellationToken cancellation) =>
        node.Feeds(key).PreferAsync(PreferenceKind.Mute, $"{other.Person}", "on", cancellation);

    /// <summary>Counts the posts that this person sees in the public feed.</summary>
    public async Task<int> CountPostsAsync(CancellationToken cancellation) =>
        (await node.Feeds(key).ListAsync(FeedKind.Public, cancellationToken: cancellation)).Posts.Count;

    public void Dispose()
    {
        device.Dispose();
        key.Dispose();
    }
}

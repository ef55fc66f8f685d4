using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>The library's own device. It encrypts direct messages to one person, and reads, archives and confirms what it gets.</summary>
internal sealed class DeviceMailbox(DeviceOptions options, string store, Did partner) : IMemberMailbox
{
    private MessageDevice? device;

    public async Task Install()
    {
        device = await MessageDevice.OpenAsync(options, store, default);
        await device.SyncAsync(MailboxClaim.None, default);
    }

    /// <summary>The partner accepts a stranger only by an answer, so the two write to each other.</summary>
    public Task BeginConversation() => Send();

    public Task Watch(CancellationToken closing) => Task.Run(async () => await device!.WatchAsync(closing).CountAsync(closing), closing);

    public async Task Send()
    {
        var draft = new SocialMessage { Type = MessageType.Text, Content = new() { Text = new string('x', 200) } };
        var sent = await Task.Run(() => device!.SendAsync($"{partner}", draft, lifetime: null, default));
        if (!sent.IsDelivered) throw new VivimException("MESSAGE_WAITS", string.Join("; ", sent.Report.Warnings));
    }

    public void Dispose() => device?.Dispose();
}

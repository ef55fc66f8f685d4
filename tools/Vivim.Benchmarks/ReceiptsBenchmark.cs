using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Circles;
using Vivim.Devices.Events;
using Vivim.Faults.Processes;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Benchmarks;

/// <summary>The bytes of the signed entries that a node holds for one conversation, without the archives.</summary>
internal sealed record ReceiptsReport(int Messages, int Delivered, long MessageBytes, long NoticeBytes, double AddedPercent);

/// <summary>Measures what receipts add when the reader confirms each message at once, which is their worst case.</summary>
internal static class ReceiptsBenchmark
{
    private const int Messages = 1_000;

    public static async Task<ReceiptsReport> Run(VivimClient client)
    {
        await using var folder = await WorkFolder.CreateAsync(null);
        using var senderKey = SigningKey.Generate();
        using var readerKey = SigningKey.Generate();
        using var sender = await Install(client, senderKey, folder.PathOf("sender.db"));
        using var reader = await Install(client, readerKey, folder.PathOf("reader.db"));
        await reader.AnswerAsync(sender.Person, isAccepted: true, default);
        for (var i = 0; i < Messages; i++)
        {
            var draft =
                new SocialMessage { Type = MessageType.Text, Content = new() { Text = $"See you at the harbour, {i}" } };
            await sender.SendAsync(Conversation.With(reader.Person), draft, lifetime: null, default);
            await reader.SyncAsync(MailboxClaim.None, default);
        }

        await sender.SyncAsync(MailboxClaim.None, default);
        var delivered = sender.History.List(new MessageQuery()).Count(one => one.Delivery.State == DeliveryState.Delivered);
        var messageBytes = await CountBytes(client.Messaging(senderKey), CircleKind.Direct);
        var noticeBytes = await CountBytes(client.Messaging(senderKey), CircleKind.Notices);
        return new ReceiptsReport(
            Messages, delivered, messageBytes, noticeBytes, Math.Round(100.0 * noticeBytes / messageBytes, 1));
    }

    /// <summary>Registers a person, and opens their device.</summary>
    public static async Task<MessageDevice> Install(VivimClient client, SigningKey key, string path)
    {
        var person = client.As(key);
        await person.RegisterAsync();
        var options = new DeviceOptions(client, key, person.Did, await client.GetGenesisAsync());
        return await MessageDevice.OpenAsync(options, path, default);
    }

    private static async Task<long> CountBytes(IMessagingClient service, CircleKind kind)
    {
        var mailbox = await service.ListMailboxAsync(new GetMailboxRequest { WithNotices = true });
        var request = new ReadEntriesRequest { Circle = mailbox.Items.Single(item => item.Kind == kind).Circle };
        var bytes = 0L;
        ReadEntriesResponse page;
        do
        {
            page = await service.ReadEntriesAsync(request);
            bytes += page.Entries.Sum(logged => logged.CalculateSize());
            request.After = page.Next;
        }
        while (page.HasMore);
        return bytes;
    }
}

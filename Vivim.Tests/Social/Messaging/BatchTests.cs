using Google.Protobuf;
using Vivim.Client;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>A device that was offline sends its outbox to a whole node.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class BatchTests(MessageNode node) : IClassFixture<MessageNode>
{
    /// <summary>A reason after which the device keeps its entries, and sends the same bytes again.</summary>
    private const string Transient = "RATE_LIMITED";

    internal static readonly string[] Texts = ["1", "2", "3", "4", "5", "6"];

    private readonly List<AppendEntriesRequest> batches = [];

    [Fact]
    public async Task Waiting_messages_leave_as_one_batch_and_arrive_once_although_its_answer_is_lost()
    {
        var (alice, bob) = await WriteOffline();
        alice.Node.OnBatch = async (request, append) =>
        {
            batches.Add(request);
            await append();
            throw new VivimException(Transient, "the answer is lost");
        };

        await alice.Sync();
        var last = (await alice.Node.Honest.AppendEntriesAsync(Assert.Single(batches))).Sequence;
        await (await alice.Open()).Sync();

        Assert.Equal(Texts.Length - 1, batches[0].Entries.Count);
        Assert.Equal(["hello", .. Texts], await bob.Read(alice));
        var own = alice.Device.History.List(new() { Conversation = $"{bob.Did}" });
        Assert.DoesNotContain(own, message => message.IsPending);
        Assert.Equal(last, own.Max(message => message.Sequence));
        Assert.Equal(1 + Texts.Length, (await ReadLog(alice, batches[0])).Count(logged => !logged.Entry.Payload.IsEmpty));
    }

    [Fact]
    public async Task A_batch_that_another_commit_has_overtaken_is_encrypted_anew_in_order()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        var circle = await alice.CreateCircle(CircleKind.Private, bob);
        await WriteOffline(alice, circle);
        alice.Node.OnBatch = async (_, append) =>
        {
            await bob.Send(circle, "between");
            return await append();
        };

        await alice.Sync();

        Assert.Equal(["1", "between", .. Texts[1..]], await bob.Read(circle));
    }

    [Fact]
    public async Task An_accepted_batch_outlasts_a_full_quota_and_leaving_until_the_log_shows_it()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        var circle = await bob.CreateCircle(CircleKind.Private, alice);
        await WriteOffline(alice, circle);
        alice.Node.OnBatch = (request, _) =>
        {
            batches.Add(request);
            alice.Node.OnRead = (_, _) => throw new VivimException(ErrorReason.HomeUnreachable.Name, "the log is late");
            return Task.FromResult(new AppendEntriesResponse { Sequence = ulong.MaxValue });
        };
        await alice.Sync();
        alice.Node.OnRead = (_, _) => { };
        alice.Node.OnBatch = (_, _) => throw new VivimException(ErrorReason.MessageQuotaExceeded.Name, "the batch has used it up");

        await alice.Change(circle, RosterAction.Leave);
        await alice.Sync();
        await alice.Node.Honest.AppendEntriesAsync(Assert.Single(batches));
        await alice.Sync();

        var own = alice.Device.History.List(new() { Conversation = circle }).Where(message => message.Delivery is not null);
        Assert.Equal(Texts.Select(_ => DeliveryState.Sent), own.Select(message => message.Delivery.State));
        Assert.Equal(Texts, await bob.Read(circle));
    }

    [Fact]
    public async Task A_home_takes_nothing_of_a_batch_with_one_wrong_entry()
    {
        var (alice, _) = await WriteOffline();
        alice.Node.OnBatch = (request, _) =>
        {
            batches.Add(request);
            throw new VivimException(Transient, "the home is busy");
        };
        await alice.Sync();
        var chainId = (await alice.Client.GetStatusAsync()).ChainId;
        var before = await ReadLog(alice, batches[0]);

        Assert.Equal(ErrorReason.CircleConflict.Name, await Refuse(body => body.Packet.Epoch++));
        Assert.Equal(ErrorReason.InvalidArgument.Name, await Refuse(body => body.Counter = 1));
        Assert.Equal(ErrorReason.InvalidArgument.Name, await Refuse(body => body.Packet.Commit = ByteString.CopyFrom(1)));
        Assert.Equal(before, await ReadLog(alice, batches[0]));

        async Task<string> Refuse(Action<EntryBody> change)
        {
            var batch = batches[0].Clone();
            var body = EntryBody.Parser.ParseFrom(batch.Entries[^1].Body);
            change(body);
            batch.Entries[^1] = CircleEntry.Sign(body, EntryPayload.Parser.ParseFrom(batch.Entries[^1].Payload), alice.Key, chainId);
            return (await Assert.ThrowsAsync<VivimException>(() => alice.Node.Honest.AppendEntriesAsync(batch))).Reason;
        }
    }

    private static async Task<IReadOnlyList<LoggedEntry>> ReadLog(TestDevice device, AppendEntriesRequest batch) =>
        (await device.Node.ReadEntriesAsync(new() { Circle = CircleEntry.Decode(batch.Entries[0]).Body.Circle })).Entries;

    /// <summary>Leaves all texts in the outbox. The first will go alone, to learn whether the home is back.</summary>
    internal static async Task WriteOffline(TestDevice device, string conversation)
    {
        device.Node.OnAppend = (_, _) => throw new VivimException(ErrorReason.HomeUnreachable.Name, "the home is away");
        foreach (var text in Texts) await device.Device.SendAsync(conversation, TestDevice.Text(text), null, default);
        device.Node.OnAppend = (_, append) => append();
    }

    private async Task<(TestDevice Alice, TestDevice Bob)> WriteOffline()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        await alice.Send(bob, "hello");
        await WriteOffline(alice, $"{bob.Did}");
        return (alice, bob);
    }
}

using System.Diagnostics;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Devices.Events;
using Vivim.Faults.Network;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Messaging;

/// <summary>A device that has written to a conversation sends its next message with the keys that it remembers.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class OneCallTests(MessageNode node) : IClassFixture<MessageNode>
{
    [Fact]
    public async Task An_account_sends_in_one_call_and_archives_when_it_closes()
    {
        var bob = await node.Install();
        using var key = Vivim.Protocol.Keys.SigningKey.Generate();
        var options = new AccountOptions { Node = node.Gateway.Grpc, Folder = node.Folder.PathOf("first"), Key = key };
        using (var account = await Account.OpenAsync(options))
        {
            await account.Messages.SendAsync(bob.Did, "1");

            var calls = await ListCalls(() => account.Messages.SendAsync(bob.Did, "2"));

            Assert.Equal(["/vivim.v1.Messaging/AppendAndRead"], calls);
        }

        using var other = await Account.OpenAsync(options with { Folder = node.Folder.PathOf("second") });
        Assert.Equal(["2", "1"], other.Messages.List().Select(message => message.Text));
        Assert.Equal(["1", "2"], await bob.Read(Conversation.With(other.Did)));
    }

    [Fact]
    public async Task A_device_that_was_added_meanwhile_reads_the_next_message_and_a_removed_one_gets_no_key()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        await alice.Send(bob, "before");
        using var phone = await bob.AddDevice();
        await phone.Sync();

        await alice.Send(bob, "added");
        Assert.Contains("added", await phone.Read(alice));

        await (await bob.Act()).RemoveDeviceAsync(phone.Key.PublicKey);
        List<SignedEntry> stored = [];
        alice.Node.OnAppend = async (request, append) =>
        {
            var answer = await append();
            stored.Add(request.Entry);
            return answer;
        };
        await alice.Send(bob, "removed");

        Assert.False(EntryBody.Parser.ParseFrom(stored[0].Body).Packet.Commit.IsEmpty);
        Assert.Equal(["before", "added", "removed"], await bob.Read(alice));
    }

    [Fact]
    public async Task An_entry_whose_answer_is_lost_arrives_once_and_is_not_repeated_to_changed_keys()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        using var phone = await bob.AddDevice();
        await phone.Sync();
        await alice.Send(bob, "1");
        alice.Node.OnAppend = (_, _) => throw new VivimException("RATE_LIMITED", "the request is lost");
        Assert.False((await alice.Device.SendAsync($"{bob.Did}", TestDevice.Text("2"), null, default)).IsDelivered);
        var stale = alice.Node.Appended[^1];
        await (await bob.Act()).RemoveDeviceAsync(phone.Key.PublicKey);
        alice.Node.OnAppend = (_, append) => append();
        List<SignedEntry> logged = [];
        bob.Node.OnRead = (_, page) => logged.AddRange(page.Entries.Select(entry => entry.Entry));

        await (await alice.Open()).Sync();

        Assert.Equal(["1", "2"], await bob.Read(alice));
        Assert.DoesNotContain(logged, entry => entry.Body == stale.Body);
    }

    [Fact]
    public async Task A_message_that_finds_no_node_can_still_be_cancelled()
    {
        var alice = await node.Install();
        var bob = await node.Install();
        await alice.Send(bob, "1");
        using var nowhere = VivimClient.Connect(new Uri($"http://127.0.0.1:{FreePort.Next()}"));
        alice.Node.Honest = nowhere.Messaging(alice.Key);

        var waiting = await alice.Device.SendAsync($"{bob.Did}", TestDevice.Text("never"), null, default);

        Assert.True(await alice.Device.CancelAsync(waiting.Id, default));
        alice.Node.Honest = alice.Client.Messaging(alice.Key);
        await alice.Send(bob, "2");
        Assert.Equal(["1", "2"], await bob.Read(alice));
    }

    /// <summary>Lists the gRPC calls that some work makes, by the client's own tracing.</summary>
    private static async Task<List<string?>> ListCalls(Func<Task> work)
    {
        using var root = new Activity("work").Start();
        List<string?> calls = [];
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Grpc.Net.Client",
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = activity =>
            {
                if (activity.RootId == root.RootId) calls.Add(activity.GetTagItem("grpc.method") as string);
            },
        };
        ActivitySource.AddActivityListener(listener);
        await work();
        return calls;
    }
}

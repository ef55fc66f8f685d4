using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>What a device does as days pass. Only the devices' clocks move.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class DeviceUpkeepTests(MessageNode node) : IClassFixture<MessageNode>
{
    private readonly FakeDate clock = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task The_key_package_and_the_friends_key_are_replaced_after_a_week()
    {
        var alice = await Install();
        var bob = await Install();
        await alice.Befriend(bob);
        var friends = Conversation.OfFriends(alice.Did);
        var request = new ListKeyPackagesRequest { Persons = { $"{bob.Did}" } };
        var before = (await bob.Node.ListKeyPackagesAsync(request)).Persons[0].KeyPackages.Single();
        await alice.Send(friends, "one");
        await alice.Send(friends, "two");
        await alice.Send(bob, "to the old package");

        clock.Advance(TimeSpan.FromDays(8));
        await alice.Send(friends, "three");

        Assert.Equal(["one", "two", "three"], await bob.Read(friends));
        Assert.Equal(["to the old package"], bob.Texts($"{alice.Did}"));
        Assert.NotEqual(before, (await bob.Node.ListKeyPackagesAsync(request)).Persons[0].KeyPackages.Single());
        var keys = ListBoxes(alice, CircleKind.Friends).Select(box => box.KeyId).ToList();
        Assert.Equal(keys[0], keys[1]);
        Assert.NotEqual(keys[0], keys[2]);
    }

    [Fact]
    public async Task One_senders_flood_enters_the_archive_day_by_day()
    {
        const int Count = 40;
        var alice = await Install();
        var bob = await Install();
        await bob.Device.AnswerAsync(alice.Did, isAccepted: true, default);
        for (var i = 0; i < Count; i++) await alice.Send(bob, new string('a', MessageRules.MaxTextBytes));

        await bob.Sync();
        await bob.Sync();
        var firstDay = ListBoxes(bob, CircleKind.Archive).Sum(box => box.Ciphertext.Length);
        clock.Advance(TimeSpan.FromDays(1));
        await bob.Sync();

        Assert.InRange(firstDay, 2 << 20, (2 << 20) + (300 << 10));
        using var phone = await bob.AddDevice();
        await bob.Sync();
        Assert.Equal(Count, (await phone.Read(alice)).Count);
    }

    [Fact]
    public async Task A_full_archive_is_reported_once_a_day_and_holds_up_no_message()
    {
        var alice = await Install();
        var bob = await Install();
        alice.Node.OnAppend = (request, append) => EntryPayload.Parser.ParseFrom(request.Entry.Payload).Keyed is null
            ? append()
            : throw new VivimException(ErrorReason.MessageQuotaExceeded.Name, "your archive is full");

        var first = await alice.Device.SendAsync($"{bob.Did}", TestDevice.Text("one"), null, default);
        await alice.Send(bob, "two");
        clock.Advance(TimeSpan.FromDays(1));

        Assert.Contains("archive is full", Assert.Single(first.Report.Warnings), StringComparison.Ordinal);
        Assert.Single((await alice.Sync()).Warnings);
        Assert.Equal(["one", "two"], await bob.Read(alice));
    }

    [Fact]
    public async Task A_device_whose_archive_stays_locked_renews_its_key_only_once()
    {
        var alice = await Install();
        var bob = await Install();
        using var phone = await alice.AddDevice();
        await phone.Send(bob, "only the phone and the signing key can open this");
        await (await alice.Act()).RemoveDeviceAsync(phone.Key.PublicKey);
        using var tablet = await alice.AddDevice();
        await tablet.Send(bob, "later");
        await tablet.Sync();
        var appended = tablet.Node.Appended.Count;

        await tablet.Sync();
        await tablet.Sync();

        Assert.True(tablet.Device.History.IsArchiveLocked);
        Assert.Equal(appended, tablet.Node.Appended.Count);
    }

    [Fact]
    public async Task A_circle_whose_roster_cannot_be_proven_is_tried_again_a_day_later()
    {
        var alice = await Install();
        var bob = await Install();
        await alice.Send(bob, "hello");
        using var forged = SigningKey.Generate();
        bob.Node.OnRead = (_, page) =>
        {
            var creation = page.Entries[0];
            creation.Entry = CircleEntry.Sign(CircleEntry.Decode(creation.Entry).Body, null, forged, node.ChainId);
        };

        Assert.Contains("cannot be verified", Assert.Single((await bob.Sync()).Warnings), StringComparison.Ordinal);
        bob.Node.OnRead = (_, _) => { };
        Assert.Empty(await bob.Read(alice));
        clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal(["hello"], await bob.Read(alice));
    }

    private static List<KeyedBox> ListBoxes(TestDevice device, CircleKind kind)
    {
        var entries = device.Node.Appended.ConvertAll(CircleEntry.Decode);
        var circle = entries.First(entry => entry.Body.Create?.Kind == kind).Body.Circle;
        return
        [
            .. entries.Where(entry => entry.Body.Circle == circle && entry.Body.Packet is not null)
                .Select(entry => EntryPayload.Parser.ParseFrom(entry.Message.Payload).Keyed),
        ];
    }

    private async Task<TestDevice> Install()
    {
        var device = await node.Install();
        device.Clock = clock;
        return await device.Open();
    }
}

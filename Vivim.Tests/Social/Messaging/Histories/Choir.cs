using Vivim.Devices.Circles;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>
/// A scripted history. Alma owns a circle at the first operator, with Cleo from there and Bruno from the second.
/// </summary>
internal sealed class Choir(HistoryWorld world) : IAsyncDisposable
{
    public HistoryWorld World => world;

    public HistoryDevice Alma { get; } = world.Devices[0];

    public HistoryDevice Bruno { get; } = world.Devices[1];

    public HistoryDevice Cleo { get; } = world.Devices[2];

    public HistoryDevice Dora { get; } = world.Devices[3];

    public HistoryOperator Home => world.Operators[0];

    public string Id => world.Model.Circles[0].Id;

    /// <summary>The home has a backup from before the circle, and one from after its first message.</summary>
    public static async Task<Choir> Start(HistoryStage stage)
    {
        var world = new HistoryWorld(stage, new Random(1));
        await world.Start();
        var choir = new Choir(world);
        choir.Home.BackUp(isSnapshot: false);
        await choir.Alma.Device.CreateCircleAsync(CircleKind.Invite, "choir", "", default);
        await choir.Admit(choir.Alma, choir.Bruno);
        await choir.Admit(choir.Alma, choir.Cleo);
        await choir.Send(choir.Alma, "first");
        await choir.Sync(choir.Bruno, choir.Cleo, choir.Dora);
        choir.Home.BackUp(isSnapshot: true);
        return choir;
    }

    public Task Restore(int backup = 1) => world.Restore(Home, Home.Backups[backup]);

    public async Task Sync(params HistoryDevice[] devices)
    {
        foreach (var device in devices) await world.Sync(device);
    }

    public async Task<SyncReport> Send(HistoryDevice device, string text)
    {
        await world.Wait(TimeSpan.FromSeconds(1));
        return (await device.Device.SendAsync($"circle:{Id}", TestDevice.Text(text), null, default)).Report;
    }

    public async Task Change(HistoryDevice device, RosterAction action, HistoryDevice? other = null, CircleRole role = default)
    {
        await world.Wait(TimeSpan.FromSeconds(1));
        var change = new RosterChange { Action = action, Role = role };
        if (other is not null) change.Persons.Add(other.Person.Id);
        await device.Device.ChangeCircleAsync(Id, change, default);
    }

    public async Task Admit(HistoryDevice inviter, HistoryDevice invited)
    {
        await Change(inviter, RosterAction.Invite, invited);
        await Change(invited, RosterAction.Join);
    }

    /// <summary>Synchronises a device, and lists the circle's texts, oldest first.</summary>
    public async Task<string[]> Read(HistoryDevice device)
    {
        await world.Sync(device);
        var messages = device.List([$"circle:{Id}"]).Where(one => one.Type == MessageType.Text && !one.IsDeleted);
        return [.. messages.Reverse().Select(one => one.Content.Text)];
    }

    /// <summary>Describes the roster that a device shows, or else the home's.</summary>
    public string Describe(HistoryDevice? device = null)
    {
        var roster = device is null ? Home.FindRoster(Id) : device.FindCircle(Id)!.Roster;
        return string.Join(", ", roster!.Members.Select(one => $"{world.Chain[one.Person]} {one.Role}").Order());
    }

    public ValueTask DisposeAsync() => world.DisposeAsync();
}

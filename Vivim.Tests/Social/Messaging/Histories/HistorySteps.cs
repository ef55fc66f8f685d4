using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.Keys;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>What can happen in a history. A step that does not fit the moment does nothing.</summary>
internal sealed class HistorySteps(HistoryWorld world, Random random)
{
    private int texts;

    private List<HistoryPerson> Persons => world.Chain.Persons;

    public async Task Draw()
    {
        (int Weight, Func<HistoryDevice, Task> Take)[] steps =
        [
            (12, device => Send(device, PickOther(device).Id)), (18, SendToCircle),
            (6, device => Send(device, $"friends:{device.Person.Id}")), (4, Delete), (14, world.Sync),
            (12, ChangeCircle), (3, ChangeFriendship), (1, ChangeBlock),
            (4, AddDevice), (3, LoseDevice), (3, device => world.Recover(Pick(Persons))), (6, CopyOrRollBack),
            (5, _ => world.Wait(Pick([TimeSpan.FromMinutes(10), TimeSpan.FromHours(20), TimeSpan.FromDays(8)]))),
            (1, _ => WaitLong()), (4, ChangeOutage), (4, Snoop),
            (9, BackUpOrRestore), (2, Move), (1, Kill), (2, MoveCircle),
        ];
        if (world.Devices.Count == 0) await world.Recover(Pick(Persons));
        var device = Pick(world.Devices);
        if (device.Person.Home.IsDead && random.Next(2) == 0)
        {
            await world.Move(device.Person);
            return;
        }

        if (random.Next(4) == 0) await device.Open();
        if (random.Next(6) == 0) PlanFault(device);
        await Pick([.. steps.SelectMany(step => Enumerable.Repeat(step.Take, step.Weight))])(device);
    }

    /// <summary>Begins with a friendship and a circle, so that few steps are wasted.</summary>
    public async Task Prepare()
    {
        await ChangeFriendship(world.Devices[0]);
        if (random.Next(4) == 0) await BackUpOrRestore(Pick(world.Devices));
        var owner = Pick(world.Devices);
        await CreateCircle(owner);
        var circle = world.Model.Circles[0];
        var others = world.Devices.Where(device => device != owner).ToList();
        await Change(owner, circle, RosterAction.Invite, [.. others.Select(device => device.Person)]);
        foreach (var device in others.Where(_ => random.Next(3) > 0)) await Change(device, circle, RosterAction.Join);
    }

    /// <returns>The message's id, or null if it was refused.</returns>
    public async Task<string?> Send(HistoryDevice device, string conversation, bool mayExpire = true)
    {
        var text = $"m{++texts}";
        TimeSpan? lifetime = mayExpire && random.Next(6) == 0 ? TimeSpan.FromDays(Pick([1, 300])) : null;
        var to = Persons.Find(one => one.Id == conversation)?.ToString() ?? conversation[..13];
        string? id = null;
        await world.Operate(device, $"{device} sends {text} to {to} {lifetime}", async () =>
        {
            var sent = await device.Device.SendAsync(conversation, TestDevice.Text(text), lifetime, default);
            id = sent.Id;
            device.Promised.Add(id);
            return sent.Report;
        });
        return id;
    }

    /// <summary>Whether a device sees its person as the owner of a circle that has not moved.</summary>
    public static bool Owns(HistoryDevice device, ModelCircle circle) =>
        device.FindCircle(circle.Id)?.Roster is { } roster
        && roster.Circle == circle.Id
        && roster.RoleOf(device.Person.Id) == CircleRole.Owner;

    public Task<bool> MoveCircle(HistoryDevice device, ModelCircle circle) =>
        world.Operate(device, $"{device} moves {circle.Id[..6]}", async () =>
        {
            world.Log.Add($"  to {(await device.Device.MoveCircleAsync(circle.Id, default))[..6]}");
            return new SyncReport();
        });

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

    private HistoryPerson PickOther(HistoryDevice device) => Pick(Persons.FindAll(one => one != device.Person));

    private void PlanFault(HistoryDevice device)
    {
        var connection = device.Connection;
        connection.LosesAnswer = random.Next(2) == 0;
        if (random.Next(3) == 0) connection.CallsLeft = random.Next(20);
        else connection.AppendsLeft = random.Next(3);
        world.Log.Add($"{device} will lose {(connection.LosesAnswer ? "an answer" : "a request")}");
    }

    private async Task SendToCircle(HistoryDevice device)
    {
        var own = world.Model.Circles.FindAll(circle => circle.Members.Contains(device.Person));
        if (own.Count > 0) await Send(device, $"circle:{Pick(own).Id}");
    }

    private async Task Delete(HistoryDevice device)
    {
        var own = world.List(device).FindAll(one => one is { Delivery: not null, IsDeleted: false });
        if (own.Count == 0) return;
        var message = Pick([.. own.OrderBy(one => one.Content.Text, StringComparer.Ordinal)]);
        await world.Operate(
            device, $"{device} deletes {message.Content.Text}",
                async () => (await device.Device.DeleteAsync(message, default)).Report);
        world.Model.Erased.Add(message.Id);
    }

    private async Task CreateCircle(HistoryDevice device)
    {
        var kind = Pick([CircleKind.Private, CircleKind.Invite, CircleKind.Invite, CircleKind.Public]);
        await world.Operate(device, $"{device} creates a circle, {kind}", async () =>
        {
            await device.Device.CreateCircleAsync(kind, "circle", "", default);
            return new SyncReport();
        });
    }

    private Task ChangeCircle(HistoryDevice device)
    {
        if (world.Model.Circles.Count < 3 && random.Next(12) == 0) return CreateCircle(device);
        var circle = Pick(world.Model.Circles).Newest;
        if (!circle.Members.Contains(device.Person))
        {
            return Change(device, circle, random.Next(8) == 0 ? RosterAction.Leave : RosterAction.Join);
        }

        if (random.Next(8) == 0) return Change(device, circle, RosterAction.Leave);
        var outsiders = Persons.FindAll(one => !circle.Members.Contains(one) && !circle.Invited.ContainsKey(one));
        return outsiders.Count > 0 && random.Next(4) > 0
            ? Change(device, circle, RosterAction.Invite, Pick(outsiders))
            : Change(device, circle, RosterAction.Remove, PickOther(device));
    }

    public Task<bool> Change(
        HistoryDevice device, ModelCircle circle, RosterAction action, params HistoryPerson[] persons) =>
        world.Operate(device, $"{device}: {action} {string.Join(' ', persons.ToList())} in {circle.Id[..6]}", async () =>
        {
            var change = new RosterChange { Action = action, Persons = { persons.Select(one => one.Id) } };
            await device.Device.ChangeCircleAsync(circle.Id, change, default);
            return new SyncReport();
        });

    private Task ChangeFriendship(HistoryDevice device)
    {
        var other = PickOther(device);
        device.Person.Friends.SymmetricExceptWith([other]);
        other.Friends.SymmetricExceptWith([device.Person]);
        world.Model.Accepted.UnionWith([(device.Person, other), (other, device.Person)]);
        world.Chain.Height++;
        world.Log.Add($"{device.Person} and {other} are friends: {other.Friends.Contains(device.Person)}");
        return Task.CompletedTask;
    }

    private Task ChangeBlock(HistoryDevice device)
    {
        var other = PickOther(device);
        device.Person.Blocked.SymmetricExceptWith([other]);
        world.Model.NoteBlock(device.Person, other);
        world.Log.Add($"{device.Person} blocks {other}: {device.Person.Blocked.Contains(other)}");
        return Task.CompletedTask;
    }

    private async Task AddDevice(HistoryDevice device)
    {
        if (world.Devices.Count(one => one.Person == device.Person) >= 3) return;
        var sharesKey = random.Next(3) == 0;
        var added = await world.Install(
            device.Person, sharesKey ? device.Key : world.AddKey(device.Person, Device.MessagesPurpose));
        world.Log.Add($"{device} adds {added}, with {(sharesKey ? "its" : "a new")} key");
        if (random.Next(2) == 0) await world.Sync(added);
    }

    private Task LoseDevice(HistoryDevice device)
    {
        world.Lose(device);
        var isRevoked = random.Next(2) == 0 && !world.Devices.Exists(one => one.Key == device.Key)
            && device.Person.Devices.RemoveAll(one => one.Key == device.Key.PublicKey) > 0;
        world.Chain.Height++;
        world.Log.Add($"{device} is lost{(isRevoked ? " and removed" : "")}");
        return Task.CompletedTask;
    }

    private Task CopyOrRollBack(HistoryDevice device)
    {
        if (world.Devices.Find(one => one.HasCopy) is { } copied && random.Next(2) == 0)
        {
            world.Log.Add($"{copied} is rolled back");
            return copied.RollBack();
        }

        world.Log.Add($"{device} is backed up");
        return device.Copy();
    }

    /// <summary>Longer than the retention. All waits together stay below the time for which headers are kept.</summary>
    private Task WaitLong() => world.Log.Count(line => line.StartsWith("100.", StringComparison.Ordinal)) < 2
        ? world.Wait(TimeSpan.FromDays(100))
        : Task.CompletedTask;

    private async Task ChangeOutage(HistoryDevice device)
    {
        if (world.Operators.Any(one => one.IsDead)) return;
        var isOver = !world.IsLinked;
        foreach (var one in world.Operators) one.IsDown = !isOver && one == device.Person.Home && random.Next(3) == 0;
        if (device.Person.Home.IsDown) world.Log.Add($"the operator of {device.Person} is down");
        await world.Link(isOver);
    }

    private async Task BackUpOrRestore(HistoryDevice device)
    {
        var home = device.Person.Home;
        if (home.IsDead) return;
        if (home.Backups.Count == 0 || random.Next(4) == 0)
        {
            world.Log.Add($"{home} makes its backup {home.Backups.Count}");
            home.BackUp(isSnapshot: random.Next(2) == 0);
            return;
        }

        await world.Restore(home, Pick(home.Backups));
        if (random.Next(3) > 0 && !world.Operators.Any(one => one.IsDown)) await world.Link(true);
    }

    private Task Move(HistoryDevice device) => device.Person.Home.Other.IsDown ? Task.CompletedTask : world.Move(device.Person);

    private Task Kill(HistoryDevice device) =>
        world.Operators.Any(one => one.IsDead) ? Task.CompletedTask : world.Kill(device.Person.Home);

    private async Task MoveCircle(HistoryDevice device)
    {
        var owned = world.Model.Circles.FindAll(circle => Owns(device, circle));
        if (owned.Count > 0) await MoveCircle(device, Pick(owned));
    }

    /// <summary>A dishonest program asks somebody for all their entries, sometimes with the key of an AI.</summary>
    private async Task Snoop(HistoryDevice device)
    {
        var person = device.Person;
        var victim = PickOther(device);
        var key = random.Next(4) == 0 ? world.AddKey(person, Device.AgentMessagesPurpose) : device.Key;
        world.Log.Add($"{person} asks {victim} for everything{(key == device.Key ? "" : ", as an AI")}");
        var terms = new CircleTerms { Kind = CircleKind.Notices, Home = person.Home.Name, Peer = victim.Id };
        var circle = CircleId.Derive(terms, person.Id);
        var requests = world.Model.Entries.Where(one => one.Sender == victim)
            .Select(one => new EntryReference { Conversation = one.ConversationOf(person), Sequence = one.Sequence });
        var recipients = victim.AllKeys.Where(one => victim.Holds(one.PublicKey))
            .Select(one => KeyDirectory.Convert(one.PublicKey)!);
        var box = Boxes.Seal(circle, person.Id, new Notice { Requests = { requests } }.ToByteArray(), recipients);
        if (await person.Home.Server.Messaging.FindCircle(circle, default) is null)
        {
            await Append(new EntryBody { Create = terms }, payload: null);
        }

        var rosterHash = ByteString.CopyFrom(Convert.FromHexString(circle));
        await Append(new EntryBody { Notice = new(), RosterHash = rosterHash }, new EntryPayload { Sealed = box });
        await world.Relay();
        if (world.Devices.Find(one => one.Person == victim) is { } asked) await world.Sync(asked);

        async Task Append(EntryBody body, EntryPayload? payload)
        {
            body.Circle = circle;
            body.Sender = person.Id;
            body.Installation = ByteString.CopyFrom(world.CreateKey().PublicKey.Bytes);
            body.Counter = 1;
            var entry = CircleEntry.Sign(body, payload, key, world.Chain.ChainId);
            var request = new AppendEntryRequest { Entry = entry, Home = terms.Home };
            var answer = await person.Home.Server.Messaging.AppendEntry(new(person.Did, "history"), request, default);
            if (payload is null) world.Model.Observe(device, entry, answer.Sequence, isCurrent: true);
        }
    }
}

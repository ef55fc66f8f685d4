using Vivim.Client;
using Vivim.Devices.Circles;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>Two operators, four people and their devices, on one clock.</summary>
internal sealed class HistoryWorld : IAsyncDisposable
{
    private readonly TemporaryFolder folder = new(isInMemory: true);
    private readonly FakeDate clock = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private readonly List<SigningKey> keys = [];
    private readonly HistoryStage stage;
    private readonly Random random;
    private int devicesMade;

    public HistoryWorld(HistoryStage stage, Random random)
    {
        this.stage = stage;
        this.random = random;
        Model = new HistoryModel(Chain, clock);
        Checks = new HistoryChecks(Model, Devices, List);
        Operators = [CreateOperator("first"), CreateOperator("second")];
    }

    public bool HasRepair { get; init; } = true;

    public HistoryChain Chain { get; } = new();

    public HistoryModel Model { get; }

    public HistoryChecks Checks { get; }

    public HistoryOperator[] Operators { get; }

    /// <summary>The devices that are neither lost nor signed out.</summary>
    public List<HistoryDevice> Devices { get; } = [];

    public List<string> Log { get; } = [];

    public long NowMs => clock.GetUtcNow().ToUnixTimeMilliseconds();

    public bool IsLinked => Operators[0].IsLinked;

    /// <summary>Dora has never opened her messages, so she has neither a package nor an endpoint.</summary>
    public async Task Start()
    {
        foreach (var (i, one) in Operators.Index())
        {
            one.Start();
            one.Other = Operators[1 - i];
            one.Name = await one.Server.Messaging.GetHome(default);
        }

        foreach (var (i, name) in "Alma Bruno Cleo Dora".Split(' ').Index())
        {
            var person = new HistoryPerson(name, CreateKey(), CreateKey(), Operators[i % 2]);
            Chain.Persons.Add(person);
            var device = await Install(person, person.SigningKey);
            if (i < 3) await Sync(device);
        }

        await Link(true);
    }

    public SigningKey CreateKey()
    {
        var seed = new byte[SigningKey.SeedSize];
        random.NextBytes(seed);
        keys.Add(new SigningKey(seed));
        return keys[^1];
    }

    /// <summary>Puts a new key of a person on the chain.</summary>
    public SigningKey AddKey(HistoryPerson person, string purpose)
    {
        var key = CreateKey();
        person.AllKeys.Add(key);
        person.Devices.Add(new Device(key.PublicKey, "device", purpose, [Permission.Token], 0));
        Chain.Height++;
        return key;
    }

    public async Task<HistoryDevice> Install(HistoryPerson person, SigningKey key)
    {
        var name = $"{person}{++devicesMade}";
        var device = new HistoryDevice(name, person, folder.PathOf($"{name}.db"));
        var genesis = new GenesisFile { ChainId = Chain.ChainId, Time = 0, RulesVersion = 3, Validators = [] };
        device.Options = new DeviceOptions(stage.Client, key, person.Did, genesis)
        {
            Service = new HistoryConnection(person, NoteStored)
            {
                HasNotices = HasRepair,
                OnRestored = count =>
                {
                    if (count > 0) Model.Appended.Add($"{device}: {count} restored");
                    return Relay();
                },
                OnSubmit = entry => Model.NoteSubmitted(device, entry),
            },
            Chain = new HistoryChainClient(Chain, person, Relay),
            Clock = new DeviceClock(clock),
        };
        await device.Open();
        Devices.Add(device);
        return device;

        Task NoteStored(V1.SignedEntry entry, ulong sequence)
        {
            Model.Observe(device, entry, sequence, isCurrent: IsLinked && !Model.HasLostData);
            return Relay();
        }
    }

    public void Lose(HistoryDevice device)
    {
        Devices.Remove(device);
        device.Dispose();
    }

    /// <summary>Replaces the signing key, signs out all devices, and opens the archive on a new one.</summary>
    public async Task<HistoryDevice> Recover(HistoryPerson person)
    {
        Devices.FindAll(device => device.Person == person).ForEach(Lose);
        person.SigningKey = CreateKey();
        person.AllKeys.Add(person.SigningKey);
        person.KeyChangedMs = NowMs;
        person.Devices.Clear();
        Chain.Height++;
        var recovered = await Install(person, person.SigningKey);
        await Operate(
            recovered, $"{recovered} is recovered", () => recovered.Device.RestoreAsync(person.RecoveryKey, default));
        return recovered;
    }

    public Task<bool> Sync(HistoryDevice device) =>
        Operate(device, $"{device} syncs", () => device.Device.SyncAsync(MailboxClaim.IfMissing, default));

    /// <summary>Runs an operation of a device, which may be refused, and checks what the device then shows.</summary>
    /// <returns>False after a refusal or a warning.</returns>
    public async Task<bool> Operate(HistoryDevice device, string step, Func<Task<SyncReport>> operation)
    {
        clock.Advance(TimeSpan.FromSeconds(1));
        Log.Add(step);
        List<string> problems;
        try
        {
            problems = (await operation()).Warnings;
        }
        catch (VivimException e)
        {
            problems = [$"{e.Reason}: {e.Message}"];
        }

        Log.AddRange(problems.Select(problem => $"  ! {problem}"));
        device.Connection.CallsLeft = -1;
        device.Connection.AppendsLeft = -1;
        Model.Violations.AddRange(Checks.CheckSafety(device));
        return problems.Count == 0;
    }

    public List<V1.SocialMessage> List(HistoryDevice device) => device.List(
        Chain.Persons.SelectMany(one => new[] { one.Id, $"friends:{one.Id}" })
            .Concat(Model.Circles.Select(one => $"circle:{one.Id}")));

    /// <summary>Lets time pass, and the operators apply their retention.</summary>
    public async Task Wait(TimeSpan time)
    {
        Log.Add($"{time} pass");
        clock.Advance(time);
        foreach (var one in Operators) await one.Server.Prune(default);
    }

    /// <summary>Restarts an operator from a backup. The operators stay apart until they are linked.</summary>
    public async Task Restore(HistoryOperator restored, string backup)
    {
        await Link(false);
        Log.Add($"{restored} is restored from its backup {restored.Backups.IndexOf(backup)}");
        clock.Advance(TimeSpan.FromSeconds(1));
        await restored.Restore(backup);
        Model.NoteRestore(restored);
    }

    public async Task Kill(HistoryOperator dead)
    {
        Log.Add($"{dead} is gone");
        dead.IsDead = true;
        dead.IsDown = true;
        dead.Other.IsDown = false;
        Model.HasLostData = true;
        await Link(false);
    }

    /// <summary>Moves a person to the other operator. Without a device that has the signing key, they recover there.</summary>
    public async Task Move(HistoryPerson person)
    {
        person.Home = person.Home.Other;
        Model.HasLostData = true;
        if (Devices.Find(device => device.Key == person.SigningKey) is { } mover)
        {
            mover.Connection.CallsLeft = -1;
            await Operate(mover, $"{mover} moves to {person.Home}", () => mover.Device.SyncAsync(MailboxClaim.Move, default));
            return;
        }

        Log.Add($"{person} moves to {person.Home}");
        Chain.SetEndpoints(person, [new ServiceEndpoint(MailboxEndpoint.Type, person.Home.Name)]);
        await Relay();
        await Recover(person);
    }

    public async Task Link(bool isLinked)
    {
        isLinked &= !Operators.Any(one => one.IsDead);
        clock.Advance(TimeSpan.FromSeconds(1));
        Log.Add(isLinked ? "the operators connect" : "the operators lose their link");
        foreach (var one in Operators) one.IsLinked = isLinked;
        await Relay();
    }

    public async Task Relay()
    {
        foreach (var one in Operators) await one.Relay();
        Model.FollowHomes();
    }

    public async ValueTask DisposeAsync()
    {
        Devices.ForEach(device => device.Dispose());
        foreach (var one in Operators) await one.DisposeAsync();
        keys.ForEach(key => key.Dispose());
        folder.Dispose();
    }

    private HistoryOperator CreateOperator(string name) =>
        new(folder.PathOf($"{name}.db"), CreateKey().PublicKey, Chain, stage, clock);

    /// <summary>A device's pauses take no time, since the relay has run before each of its calls returns.</summary>
    private sealed class DeviceClock(TimeProvider clock) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}

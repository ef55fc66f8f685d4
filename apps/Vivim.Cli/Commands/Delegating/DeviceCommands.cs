using System.Buffers.Text;
using System.CommandLine;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Input;
using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Delegating;

/// <summary><c>vivim device add|approve|list|remove</c>: keys that act for a person within limits (docs/spec/keys.md).</summary>
internal static class DeviceCommands
{
    /// <summary>A request is the device's key and its consent, in base64url. The prefix keeps it from looking like an option.</summary>
    private const string RequestPrefix = "device:";

    /// <summary>The chain records this right as a purpose, since its released rules know no such permission.</summary>
    private const string MessageWord = "message";

    private const string DefaultPurpose = "device";

    private static readonly int RequestLength =
        RequestPrefix.Length + Base64Url.GetEncodedLength(PublicKey.Size + Signature.Size);

    public static Command Build(CommandRunner vivim) =>
        new("device",
            "Keys that act for you, but cannot change your keys") { Add(vivim), Approve(vivim), List(vivim, "list"), Remove(vivim) };

    public static Command List(CommandRunner vivim, string name)
    {
        var who = IdentityCommands.WhoOrSelf();
        return vivim.Run(new Command(name, "List somebody's devices") { who }, async (context, cancellationToken) =>
        {
            var did = await context.ResolveOrSelfAsync(context.Arguments.GetValue(who), cancellationToken);
            var identity = await context.Client.GetIdentityAsync(did, cancellationToken);
            if (!identity.Found) throw People.NotRegistered(did);
            var entries = await context.ReadPublicAsync(async key =>
            {
                if (key is null || !IsKeyOf(identity, key)) return identity.Devices;
                var person = await context.Client.AsAsync(key, did, cancellationToken);
                return await person.ListDevicesAsync(cancellationToken);
            });
            var devices = entries.Select(one =>
                new { one.Name, one.Purpose, permissions = WordsOf(one), one.LastHeight, one.EndMs, one.Key });
            context.Terminal.Show(new { did = $"{did}", devices }, text =>
            {
                if (entries.Count == 0) text.Line($"No devices.");
                else text.Table(["name", "purpose", "may", "until", "key"], entries.Select(RowOf));
            });
            return ExitCodes.Success;
        });
    }

    private static Command Add(CommandRunner vivim)
    {
        var name = new Argument<string>("NEW-KEY") { Description = "A name for this device's key, which this command makes" };
        var owner = new Option<string>("--for") { Description = "Your did:vivim", HelpName = "WHO", Required = true };
        var command = new Command("add", "On the new device: make its key, and a request for 'device approve'") { name, owner };
        return vivim.Run(command, async (context, cancellationToken) =>
        {
            var did = await context.ResolveAsync(context.Arguments.GetRequiredValue(owner), cancellationToken);
            var chainId = (await context.Client.GetStatusAsync(cancellationToken)).ChainId;
            using var key = context.Keys.Create(context.Arguments.GetRequiredValue(name));
            context.Keys.Remember(key.PublicKey, did);
            var request = RequestPrefix + Base64Url.EncodeToString([.. key.PublicKey.Bytes, .. KeyConsent.Sign(key, did, chainId).Bytes]);
            var check = DeviceCheck.Derive(did, key.PublicKey);
            context.Terminal.ShowLine(new { did = $"{did}", keyDid = $"{Did.OfKey(key.PublicKey)}", request, check }, $"{request}");
            context.Terminal.Remark($"The device that approves it must show the check {check}.");
            context.Terminal.Remark($"On the machine with your signing key, run: vivim device approve NAME REQUEST --allow follow");
            context.Terminal.Remark($"Add --allow message if this device is to read and write your private messages.");
            return ExitCodes.Success;
        });
    }

    private static Command Approve(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "What to call the device. Only you and your operator see the name" };
        var request = new Argument<string>("REQUEST") { Description = "The line that 'device add' printed" };
        var words = Enum.GetValues<Permission>().ToDictionary(permission => KebabCase.Of($"{permission}"));
        var allowed = new Option<string[]>("--allow")
        {
            Description = "What the device may do; repeat it for more. 'post' needs 'token' too, and 'message' includes it",
            Required = true,
        };
        allowed.AcceptOnlyFromAmong([.. words.Keys, MessageWord]);
        var purpose = new Option<string>("--purpose")
        {
            Description = "What holds the key. With --allow message, it can only be device or agent",
            DefaultValueFactory = static _ => DefaultPurpose,
        };
        var lifetime = AiAmounts.Duration("--for", "How long the device may act, such as 30d (default: until you remove it)");
        var last = new Option<ulong>("--last-height")
        {
            Description = "The last height at which the device may act. A busy chain makes up to 50 heights a second",
            HelpName = "N",
        };
        var command = new Command("approve", "With your signing key: let a device act for you")
        {
            name, request, allowed, purpose, lifetime, last,
        };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var arguments = context.Arguments;
            var (key, consent) = ParseRequest(arguments.GetRequiredValue(request));
            var chosen = arguments.GetRequiredValue(allowed);
            var permissions = chosen.Select(word => word == MessageWord ? Permission.Token : words[word]).Distinct()
                .Order();
            var recorded = chosen.Contains(MessageWord)
                ? WithMessages(arguments.GetValue(purpose)!)
                : arguments.GetValue(purpose)!;
            var device = new Device(
                key, arguments.GetRequiredValue(name), recorded, [.. permissions], arguments.GetValue(last))
            {
                EndMs = arguments.GetValue(lifetime) is { } duration ? (DateTimeOffset.UtcNow + duration).ToUnixTimeMilliseconds() : 0,
            };
            new KnownChanges(context.Keys, person.Did).Add($"{Did.OfKey(key)}");
            ShowChange(context.Terminal, "added", key, await person.AddDeviceAsync(device, consent, cancellationToken));
            context.Terminal.Remark($"Unless the device has shown the check {DeviceCheck.Derive(person.Did, key)}, remove it now.");
            if (!device.UsesMessages) return;
            using var own = context.OpenKey();
            await MailboxCommands.HandOverAsync(context, own, opener: null, cancellationToken);
        });
    }

    private static Command Remove(CommandRunner vivim)
    {
        var device = new Argument<string>("DEVICE") { Description = "The device's name or did:key" };
        var command = new Command("remove", "With your signing key: remove a device") { device };
        return vivim.Act(command, async (person, context, cancellationToken) =>
        {
            var named = context.Arguments.GetRequiredValue(device);
            var devices = await person.ListDevicesAsync(cancellationToken);
            var key = devices.Where(one => one.Name == named || one.Key == named).ToList() switch
            {
                [var only] => Did.Parse(only.Key).Key,
                [] => throw new CommandFailedException("DEVICE_UNKNOWN", $"you have no device '{named}'; see: vivim device list"),
                _ => throw new CommandFailedException("DEVICE_AMBIGUOUS", $"several devices are called '{named}'; name one by its did:key"),
            };
            ShowChange(context.Terminal, "removed", key, await person.RemoveDeviceAsync(key, cancellationToken));
        });
    }

    private static bool IsKeyOf(V1.GetIdentityResponse identity, SigningKey key) =>
        identity.Devices.Select(device => device.Key).Append(identity.SigningKey).Contains($"{Did.OfKey(key.PublicKey)}");

    private static string WithMessages(string purpose) => purpose switch
    {
        DefaultPurpose or Device.MessagesPurpose => Device.MessagesPurpose,
        Device.AgentPurpose or Device.AgentMessagesPurpose => Device.AgentMessagesPurpose,
        _ => throw new CommandFailedException(
            "MALFORMED", "--allow message sets the purpose, so --purpose can only be agent"),
    };

    private static (PublicKey Key, Signature Consent) ParseRequest(string text)
    {
        var code = PastedText.CleanCode(text);
        // An editor may have joined two hyphens into one long dash.
        if (code.Length < RequestLength) code = PastedText.CleanCode(text.Replace("—", "--").Replace("–", "--"));
        var encoded = code.StartsWith(RequestPrefix, StringComparison.OrdinalIgnoreCase)
            ? code[RequestPrefix.Length..]
            : "";
        if (!Base64Url.IsValid(encoded, out var size) || size != PublicKey.Size + Signature.Size)
            throw new CommandFailedException("BAD_REQUEST", "that is not a request; copy the whole line that 'vivim device add' printed");
        var bytes = Base64Url.DecodeFromChars(encoded);
        return (new PublicKey(bytes.AsSpan(0, PublicKey.Size)), new Signature(bytes.AsSpan(PublicKey.Size)));
    }

    private static IEnumerable<string> WordsOf(V1.DeviceEntry device) =>
        device.Permissions.Select(permission => KebabCase.Of($"{permission}"));

    private static object[] RowOf(V1.DeviceEntry device) =>
        [device.Name, device.Purpose, string.Join(", ", WordsOf(device)), DescribeEnd(device), device.Key];

    private static string DescribeEnd(V1.DeviceEntry device) =>
        device.EndMs > 0 ? $"{UtcTime.Of(device.EndMs)}"
        : device.LastHeight > 0 ? $"height {device.LastHeight}"
        : "no end";

    private static void ShowChange(Terminal terminal, string change, PublicKey key, V1.TransactionReceipt receipt) => terminal.Show(
        new { device = $"{Did.OfKey(key)}", receipt.Height, receipt.TransactionId },
        (change, Did.OfKey(key)), ("height", receipt.Height), ("transaction", receipt.TransactionId));
}

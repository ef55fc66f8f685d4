using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Keys;

namespace Vivim.Devices;

/// <summary>Where an <see cref="Account"/> lives, and how it behaves.</summary>
public sealed record AccountOptions
{
    /// <summary>The folder for the key and the messages, which it holds unencrypted. It is created if it is missing.</summary>
    public required string Folder { get; init; }

    /// <summary>The node's gRPC address. The default is <see cref="VivimClient.DefaultNode"/>.</summary>
    public Uri Node { get; init; } = VivimClient.DefaultNode;

    /// <summary>The display name, which is set if the person has no profile. Null sets none.</summary>
    public string? Name { get; init; }

    /// <summary>Whether that profile says that an AI agent runs the account.</summary>
    public bool IsAgent { get; init; }

    /// <summary>
    /// A signing key, or the key of a device that uses messages, in place of the folder's. The account neither stores nor
    /// disposes it.
    /// </summary>
    public SigningKey? Key { get; init; }

    /// <summary>The operator's invitation link or its code, where only invited people may keep a mailbox.</summary>
    public string? Invitation { get; init; }

    /// <summary>The hash of the genesis that the node must have. Null trusts the node at first use.</summary>
    public Hash256? GenesisHash { get; init; }

    /// <summary>The name of the AI that writes this account's messages, which readers then see. Null marks none.</summary>
    public string? Ai { get; init; }

    /// <summary>Whether the inbox joins every circle to which the person is invited.</summary>
    public bool JoinsCircles { get; init; }

    /// <summary>
    /// Gets a new account's recovery code before the registration, and must store it away from the folder, which never
    /// holds it. If the task fails, nothing is registered, and the next opening brings another code.
    /// Null leaves the code in a file, of which each opening warns, until a later callback takes it.
    /// </summary>
    public Func<string, Task>? OnRecoveryCode { get; init; }

    /// <summary>
    /// Gets a warning for each entry that the device refuses, with its circle, its sequence and the cause, and the phases
    /// of healing at the level Debug. It never gets the text of a message.
    /// </summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Learns of problems that end no operation, such as an outage. The default writes to the standard error.</summary>
    public Action<string> OnWarning { get; init; } =
        static warning => Console.Error.WriteLine($"warning: {PrintableText.Of(warning)}");
}

using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.V1;

namespace Vivim.Gateway.Callers;

/// <summary>Whom a call is for.</summary>
internal enum Audience
{
    /// <summary>Everybody. A bad token is ignored.</summary>
    Anybody,

    /// <summary>Everybody, but a bad token is refused: its holder must not silently get a visitor's answer.</summary>
    Readers,

    /// <summary>The route checks a credential of its own kind, so the gate leaves the caller anonymous.</summary>
    OwnCredential,

    /// <summary>Every valid token. Keys cost nothing, so the caller stays anonymous for the limits.</summary>
    AnyKey,

    /// <summary>A person's signing key, and those of their devices that may use tokens and that the right names.</summary>
    Persons,

    /// <summary>The keys that administer this node.</summary>
    Operators,
}

/// <summary>Whether a person must live at this operator to make a call.</summary>
internal enum ResidenceNeed
{
    None,
    Present,

    /// <summary>A person whom the operator has removed may call too.</summary>
    PresentOrFormer,
}

/// <summary>Who may make a call.</summary>
internal sealed record CallRight(Audience Audience)
{
    public static CallRight Anybody { get; } = new(Audience.Anybody);

    public static CallRight Reader { get; } = new(Audience.Readers) { AdmitsOperators = true };

    public static CallRight OwnCredential { get; } = new(Audience.OwnCredential);

    public static CallRight AnyKey { get; } = new(Audience.AnyKey);

    /// <summary>For what any device of a person may do: read what is public, and upload.</summary>
    public static CallRight Person { get; } = new(Audience.Persons);

    /// <summary>For messages, and for what a device must know to send them, such as whom its person blocks.</summary>
    public static CallRight Messages { get; } = Person with { NeedsMessages = true };

    /// <summary>For all else that is a person's own. An AI's key is not enough, since another operator may hold it.</summary>
    public static CallRight Private { get; } = Messages.ExceptAgents();

    /// <summary>For friend requests, also where they are part of a list that other devices may read.</summary>
    public static CallRight FriendRequests { get; } = Private.OrDeviceWith(Permission.Friend);

    public static CallRight Operator { get; } = new(Audience.Operators);

    /// <summary>Whether a device must be one for messages.</summary>
    public bool NeedsMessages { get; init; }

    /// <summary>Whether a device that an AI uses is refused.</summary>
    public bool RefusesAgents { get; init; }

    /// <summary>A permission with which any device may call.</summary>
    public Permission? SufficientPermission { get; init; }

    /// <summary>Whether an operator's key may make a person's call, under its own name.</summary>
    public bool AdmitsOperators { get; init; }

    public ResidenceNeed Residence { get; init; }

    /// <summary>The right with which an admitted browser may make an operator's call.</summary>
    public OperatorRight? Admission { get; init; }

    /// <summary>Whether a call without a token is served.</summary>
    public bool IsPublic => Audience is Audience.Anybody or Audience.Readers or Audience.OwnCredential;

    /// <summary>For operators, and for the browsers that they have admitted with a right.</summary>
    public static CallRight Admitted(OperatorRight right) => Operator with { Admission = right };

    public CallRight ExceptAgents() => this with { RefusesAgents = true };

    public CallRight OrDeviceWith(Permission permission) => this with { SufficientPermission = permission };

    public CallRight OrOperator() => this with { AdmitsOperators = true };

    public CallRight AsResident() => this with { Residence = ResidenceNeed.Present };

    /// <summary>Whether a person who has been let in to another call has this right too.</summary>
    public bool IsHeldBy(Caller caller) => caller.Kind == CallerKind.Person && (caller.Device is null || FindObjection(caller.Device) is null);

    /// <summary>Says why a device may not make the call, and how it could. Null if it may.</summary>
    public string? FindObjection(Device device)
    {
        if (SufficientPermission is { } sufficient && device.Permissions.Contains(sufficient)) return null;
        if (RefusesAgents && device.IsAgent) return "an AI's device may not do this for its person";
        if (!NeedsMessages || device.UsesMessages) return null;
        var alternative = SufficientPermission is { } other ? $" or --allow {KebabCase.Of($"{other}")}" : "";
        return $"this is private, and this device may not use it: remove it, and approve it again with --allow message{alternative}";
    }
}

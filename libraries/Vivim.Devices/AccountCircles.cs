using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices;

/// <summary>A group conversation, as it stood when it was listed.</summary>
public sealed class Circle
{
    private readonly Roster roster;

    internal Circle(KnownCircle known, Did self)
    {
        roster = known.Roster;
        Conversation = known.Conversation;
        IsInvitation = roster.RoleOf(self.ToString()) == CircleRole.Invited;
    }

    /// <summary>Names it in all calls: <c>circle:</c> and its id.</summary>
    public string Conversation { get; }

    /// <summary>The name that its members see.</summary>
    public string Name => roster.ShownName();

    /// <summary>Who has joined it.</summary>
    public IReadOnlyList<Did> Members => [.. roster.ListJoined().Select(Did.Parse)];

    /// <summary>Whether the person is only invited, and must join before they can read or write.</summary>
    public bool IsInvitation { get; }
}

/// <summary>The group conversations of an <see cref="Account"/>. Each is named by its <see cref="Circle.Conversation"/>.</summary>
public sealed class AccountCircles
{
    private readonly MessageDevice device;
    private readonly Action<string> warn;

    internal AccountCircles(MessageDevice device, Action<string> warn)
    {
        this.device = device;
        this.warn = warn;
    }

    /// <summary>Lists the circles that the person is in or invited to, as of the last synchronisation.</summary>
    public IReadOnlyList<Circle> List() =>
    [
        .. from known in device.History.ListCircles()
           where known.Roster.Terms.Kind.IsNamed() && known.Status != MailboxStatus.Hidden
           where known.Roster.RoleOf(device.Person.ToString()) >= CircleRole.Invited
           select new Circle(known, device.Person),
    ];

    /// <summary>Creates a private circle that the person owns.</summary>
    /// <returns>Its conversation.</returns>
    public async Task<string> CreateAsync(string name, CancellationToken cancellationToken = default) =>
        Conversation.OfCircle(await device.CreateCircleAsync(CircleKind.Private, name, "", cancellationToken));

    /// <summary>Invites a person. They can read once they have joined.</summary>
    public Task InviteAsync(string conversation, Did person, CancellationToken cancellationToken = default) =>
        ChangeAsync(conversation, new() { Action = RosterAction.Invite, Persons = { $"{person}" } }, cancellationToken);

    /// <summary>Removes a member or an invitation, as an admin.</summary>
    public Task RemoveAsync(string conversation, Did person, CancellationToken cancellationToken = default) =>
        ChangeAsync(conversation, new() { Action = RosterAction.Remove, Persons = { $"{person}" } }, cancellationToken);

    /// <summary>Accepts an invitation, or joins a public circle.</summary>
    public Task JoinAsync(string conversation, CancellationToken cancellationToken = default) =>
        ChangeAsync(conversation, new() { Action = RosterAction.Join }, cancellationToken);

    /// <summary>Leaves a circle, or declines an invitation.</summary>
    public Task LeaveAsync(string conversation, CancellationToken cancellationToken = default) =>
        ChangeAsync(conversation, new() { Action = RosterAction.Leave }, cancellationToken);

    private async Task ChangeAsync(string conversation, RosterChange change, CancellationToken cancellation)
    {
        if (Conversation.FindCircle(conversation) is not { } id || !CircleFields.IsId(id))
        {
            throw new VivimException(
                ErrorReason.InvalidArgument.Name, "a circle's conversation is 'circle:' and 64 hexadecimal digits");
        }

        (await device.ChangeCircleAsync(id, change, cancellation)).Warnings.ForEach(warn);
    }
}

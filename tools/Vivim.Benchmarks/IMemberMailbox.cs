namespace Vivim.Benchmarks;

/// <summary>How a <see cref="CommunityMember"/> sends and receives messages.</summary>
internal interface IMemberMailbox : IDisposable
{
    /// <summary>Lets others write to this member.</summary>
    Task Install() => Task.CompletedTask;

    Task BeginConversation();

    /// <summary>Follows the mailbox until it is cancelled, or its stream fails.</summary>
    Task Watch(CancellationToken closing);

    Task Send();
}

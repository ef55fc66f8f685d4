using Vivim.Cli.Commands.Claiming;
using Vivim.Cli.Commands.Delegating;
using Vivim.Cli.Commands.Filtering;
using Vivim.Cli.Commands.Following;
using Vivim.Cli.Commands.Governing;
using Vivim.Cli.Commands.Inspecting;
using Vivim.Cli.Commands.Moderating;
using Vivim.Cli.Commands.Operating;
using Vivim.Cli.Commands.Overseeing;
using Vivim.Cli.Commands.Publishing;
using Vivim.Cli.Commands.Reading;
using Vivim.Cli.Commands.Starting;
using Vivim.Cli.Commands.Syncing;
using Vivim.Cli.Commands.Talking;
using Vivim.Cli.Commands.Talking.Assistants;
using Vivim.Cli.Commands.Tools;
using Vivim.Cli.Demo;
using Vivim.Cli.Usage;

namespace Vivim.Cli.Commands;

/// <summary>All top-level commands, by task and in the order of the help.</summary>
internal static class CommandGroups
{
    /// <param name="open">Makes another command line, for the demo.</param>
    public static CommandGroup[] Build(CommandRunner runner, OpenCommandLine open) =>
        [.. BuildForPeople(runner, open), .. BuildForOperators(runner)];

    private static CommandGroup[] BuildForPeople(CommandRunner runner, OpenCommandLine open) =>
    [
        new("Get started",
        [
            .. GatewayCommands.Build(),
            KeyCommands.Build(runner),
            IdentityCommands.Build(runner),
            PersonCommands.Profile(runner),
            DemoCommand.Build(runner, open),
        ]),
        new("Publish",
        [
            PostCommands.Post(runner),
            PostCommands.Edit(runner),
            PostCommands.Delete(runner),
            PostCommands.React(runner),
            RepostCommand.Build(runner),
            ReplyCommands.Build(runner),
            ContentCommands.Build(runner),
            AnchorCommand.Build(runner),
        ]),
        new("Read",
        [
            FeedCommands.Feed(runner),
            FeedCommands.Thread(runner),
            FeedCommands.Search(runner),
            NotificationsCommand.Build(runner),
            FeedCommands.Why(runner),
        ]),
        new("Talk in private",
        [
            MessageCommands.Send(runner),
            MessageCommands.List(runner),
            CircleCommands.Build(runner),
            ChatCommands.Build(runner),
        ]),
        BuildForSync(runner),
        BuildForFollowing(runner),
        new("Show who you are", [DomainCommands.Build(runner), LinkCommands.Build(runner)]),
        new("Choose what you see",
        [
            PreferenceCommands.Mute(runner),
            PreferenceCommands.MuteWord(runner),
            BlockCommand.Build(runner, ChainCommands.ShowBlock(runner)),
            PreferenceCommands.Build(runner),
            ModerationCommands.Report(runner),
            ModerationCommands.Label(runner),
            ModerationCommands.Appeal(runner),
        ]),
        new("Let devices and programs act for you",
            [DeviceCommands.Build(runner), McpCommands.Build(runner), TokenCommand.Build(runner)]),
    ];

    private static CommandGroup BuildForFollowing(CommandRunner runner) => new("Find and follow people",
    [
        PeopleCommand.Build(runner),
        GraphCommands.Follow(runner),
        GraphCommands.Unfollow(runner),
        PreferenceCommands.FollowTag(runner),
        GraphCommands.Followers(runner),
        GraphCommands.Following(runner),
        FriendCommands.Build(runner),
        ReputationCommands.Build(runner),
    ]);

    private static CommandGroup BuildForSync(CommandRunner runner) => new("Keep things on all your devices",
    [
        DraftCommands.Build(runner),
        ListCommands.Build(runner),
        BookmarkCommands.Build(runner),
        UnreadCommand.Build(runner),
        SyncCommands.Build(runner),
        AccountCommands.Build(runner),
    ]);

    private static CommandGroup[] BuildForOperators(CommandRunner runner) =>
    [
        new("Inspect and verify the chain",
        [
            ChainCommands.Status(runner),
            EventsCommand.Build(runner),
            ChainCommands.Transaction(runner),
            ProofCommands.Build(runner),
            ChainVerifyCommand.Build(runner),
            GenesisCommand.Build(runner),
            ValidatorCommands.Build(runner),
        ]),
        new("Govern the chain", [WalletCommands.Build(runner), GovernanceCommands.Build(runner), StakeCommands.Build(runner)]),
        new("Moderate", [QueueCommands.Build(runner), TakedownCommands.Build(runner)]),
        new("Use AI and oversee agents",
        [
            AiCommands.Build(runner),
            ApiKeyCommands.Build(runner),
            AgentCommands.Build(runner),
            AuditCommand.Build(runner),
        ]),
        new("Operate a cluster",
        [
            ClusterCommands.Build(runner),
            ResidentCommands.Build(runner),
            NodeCommands.Build(runner),
            OperatorCommands.Build(runner),
            PeerCommands.Build(runner),
            NetCommands.Build(runner),
            PoolCommands.Build(runner),
            StorageCommand.Build(runner),
            BackupCommands.Build(runner),
            WorkerCommands.Build(runner),
            SupervisionCommands.Build(runner),
            LogCommands.Build(runner),
            ActorCommands.Actor(runner),
            ActorCommands.ClusterSharding(runner),
        ]),
        new("Tools", [LoadCommand.Build(runner), CompletionCommand.Build(runner)]),
    ];
}

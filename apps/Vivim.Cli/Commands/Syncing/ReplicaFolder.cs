using System.CommandLine;
using Vivim.Cli.Output;
using Vivim.Devices.Replicas;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Syncing;

/// <summary>Keeps the replica of each key beside the keys: <c>.sync/KEY/replica.db</c>.</summary>
internal static class ReplicaFolder
{
    /// <summary>Opens the key's replica. It calls no node.</summary>
    public static Task<Replica> OpenAsync(CommandContext context, SigningKey key, CancellationToken cancellationToken) =>
        Replica.OpenAsync(StoreOf(context, key.PublicKey), TimeProvider.System, cancellationToken);

    /// <summary>The key's folder, which may not exist yet.</summary>
    public static string PathOf(CommandContext context, PublicKey key) => Path.Combine(context.Keys.Folder, ".sync", $"{key}");

    /// <summary>The path of the key's replica, which may not exist yet.</summary>
    public static string StoreOf(CommandContext context, PublicKey key) => Path.Combine(PathOf(context, key), "replica.db");

    /// <summary>Gives a command a body that works on the replica of the key that --key names.</summary>
    public static Command UseReplica(
        this CommandRunner vivim, Command command, Func<Replica, CommandContext, CancellationToken, Task> body) =>
        vivim.Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            using var replica = await OpenAsync(context, key, cancellationToken);
            await body(replica, context, cancellationToken);
            return ExitCodes.Success;
        });

    /// <summary>As the other overload, for a body that calls no node.</summary>
    public static Command UseReplica(this CommandRunner vivim, Command command, Action<Replica, CommandContext> body) =>
        vivim.UseReplica(command, (replica, context, _) =>
        {
            body(replica, context);
            return Task.CompletedTask;
        });

    /// <summary>Confirms an edit, which other devices see only after a synchronisation.</summary>
    public static void ShowEdit<T>(this Terminal terminal, T value, PrintableLine line)
    {
        terminal.ShowLine(value, line);
        terminal.Remark($"Send it to your other devices with: vivim sync");
    }
}

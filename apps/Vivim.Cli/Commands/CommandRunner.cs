using System.CommandLine;
using Vivim.Cli.Commands.Governing;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Client;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Storage.Backups;

namespace Vivim.Cli.Commands;

/// <summary>What a command does; the result is the exit code.</summary>
internal delegate Task<int> CommandBody(CommandContext context, CancellationToken cancellationToken);

/// <summary>Runs the bodies of commands, with the user's keys and terminal.</summary>
/// <param name="readerGone">Cancelled when nobody reads the output any more.</param>
internal sealed class CommandRunner(KeyStore keys, Func<ParseResult, Terminal> terminalOf, CancellationToken readerGone)
{
    /// <summary>Gives a command a body that calls the node with an operator's key.</summary>
    public Command Operate<T>(
        Command command, Func<VivimClient, SigningKey, T> open, Func<T, CommandContext, CancellationToken, Task> body) =>
        Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenOperatorKey();
            using var client = context.ConnectAsOperator();
            await body(open(client, key), context, cancellationToken);
            return ExitCodes.Success;
        });

    /// <summary>Gives a command a body that administers API keys.</summary>
    public Command OperateKeys(Command command, Func<ApiKeyOperator, CommandContext, CancellationToken, Task> body) =>
        Operate(command, (client, key) => client.OperateApiKeys(key), body);

    /// <summary>Gives a command a body that oversees agents.</summary>
    public Command OperateAgents(Command command, Func<AgentOperator, CommandContext, CancellationToken, Task> body) =>
        Operate(command, (client, key) => client.OperateAgents(key), body);

    /// <summary>Gives a command a body that acts for the identity of the key that --key names.</summary>
    public Command Act(Command command, Func<Person, CommandContext, CancellationToken, Task> body) =>
        Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            await body(await context.PersonAsync(key, cancellationToken), context, cancellationToken);
            return ExitCodes.Success;
        });

    /// <summary>Gives a command a body that manages the grants of the person whose key --key names.</summary>
    public Command ManageGrants(Command command, Func<GrantClient, CommandContext, CancellationToken, Task> body) =>
        Run(command, async (context, cancellationToken) =>
        {
            using var key = context.OpenKey();
            await body(context.Client.Grants(key), context, cancellationToken);
            return ExitCodes.Success;
        });

    /// <summary>Gives a command a body that reads feeds with the key that --key names.</summary>
    public Command Read(Command command, Func<FeedClient, CommandContext, CancellationToken, Task> body) =>
        Read(command, isPublic: _ => false, body);

    /// <summary>Gives a command a body that reads feeds.</summary>
    /// <param name="isPublic">Whether a user without a key may read what the arguments ask for.</param>
    public Command Read(
        Command command, Func<ParseResult, bool> isPublic, Func<FeedClient, CommandContext, CancellationToken, Task> body) =>
        Run(command, async (context, cancellationToken) =>
        {
            if (isPublic(context.Arguments)) return await context.ReadPublicAsync(ReadAsync);
            using var own = context.OpenKey();
            return await ReadAsync(own);

            async Task<int> ReadAsync(SigningKey? key)
            {
                if (key is not null) await context.ResendLostAsync(key, cancellationToken);
                await body(key is null ? context.Client.PublicFeeds() : context.Client.Feeds(key), context, cancellationToken);
                return ExitCodes.Success;
            }
        });

    /// <summary>Gives a command its body, and failures their one sentence and exit code.</summary>
    public Command Run(Command command, CommandBody body)
    {
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var terminal = terminalOf(parsed);
            using var context = new CommandContext(parsed, terminal, keys, readerGone);
            try
            {
                foreach (var doubt in AmbiguousAmounts.Describe(parsed))
                {
                    await terminal.ConfirmOrWarnAsync(doubt, cancellationToken);
                }

                var exitCode = await ChainStall.ReportDuringAsync(
                    (_, token) => KeyWatch.WarnAfterAsync(body, context, token), context, cancellationToken);
                terminal.FlushWarnings();
                return exitCode;
            }
            catch (VivimException e)
            {
                terminal.Fail(e.Reason, Describe(e));
            }
            catch (CommandFailedException e)
            {
                terminal.Fail(e.Reason, e.Message);
            }
            catch (BackupException e)
            {
                terminal.Fail(UpperSnakeCase.Of(e.Problem.ToString()), e.Message);
            }
            catch (ProofException e)
            {
                terminal.Fail("PROOF_REFUSED", $"the proof is refused: {e.Message}");
            }
            catch (ReaderGoneException)
            {
                return ExitCodes.ReaderGone;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                terminal.Fail("CANCELLED", "stopped before the end");
            }
            catch (Exception e) when (e is InvalidDataException or MalformedException)
            {
                terminal.Fail("MALFORMED", e.Message);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                terminal.Fail("IO_ERROR", e.Message);
            }
            catch (Exception e)
            {
                // The runtime would print it with all that it quotes, past the terminal.
                terminal.Fail("UNEXPECTED", $"this is a fault of vivim, or of the node that answered: {e.GetType().Name}: {e.Message}");
            }

            return ExitCodes.Failure;
        });
        return command;
    }

    private static string Describe(VivimException failure)
    {
        if (failure.Reason == ErrorReason.MethodUnknown.Name)
            return $"this node lacks that feature, and probably runs an earlier release. It says: {failure.Message}";
        if (failure.Reason != ErrorReason.NonceConflict.Name) return failure.Message;
        return "an earlier action of yours still waits for its block, so this one was refused. "
            + "The earlier one may yet take effect: check before you repeat it. If this lasts, see: vivim status";
    }
}

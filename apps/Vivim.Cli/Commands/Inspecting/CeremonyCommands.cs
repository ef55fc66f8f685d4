using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using Vivim.Cli.Commands.Governing;
using Vivim.Cli.Founding;
using Vivim.Cli.Output;
using Vivim.Ledger.Execution;
using Vivim.Protocol;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Governance;

namespace Vivim.Cli.Commands.Inspecting;

/// <summary><c>vivim genesis init|add-validator|build|sign|check</c>: several operators found a network, offline.</summary>
internal static class CeremonyCommands
{
    private static readonly Option<string> Shared = new("--ceremony")
    {
        Description = "The folder that the operators pass around. It holds no secret",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => "ceremony",
    };

    private static readonly Option<string> Own = new("--data", "--network")
    {
        Description = "Your node's data folder, or your cluster's network folder",
        HelpName = "FOLDER",
        DefaultValueFactory = _ => "data",
    };

    public static IEnumerable<Command> All(CommandRunner vivim) =>
        [Init(vivim), AddValidator(vivim), Build(vivim), Sign(vivim), Check(vivim)];

    private static Command Init(CommandRunner vivim)
    {
        var chainId = new Argument<string>("CHAIN-ID") { Description = $"The chain's name: {GenesisFile.ChainIdForm}" };
        var parameters = new Option<string[]>("--parameter")
        {
            Description = "Change a parameter, e.g. blockIntervalMs=500. May be repeated",
            HelpName = "NAME=NUMBER",
        };
        var tokens = new AllocationOptions();
        var power = new Option<string?>("--voting-power")
        {
            Description = "authority, stake or reputation. Under stake, the treasury gives the validators their first stakes",
            HelpName = "SOURCE",
            CustomParser = GovernanceArguments.ParseVotingPower,
        };
        var engine = new EngineOptions();
        var command = new Command("init", "Step 1, one party: write the draft of a genesis") { chainId, parameters, power };
        return Run(vivim, engine.AddTo(tokens.AddTo(command)), (context, shared) =>
        {
            var changes = (context.Arguments.GetValue(parameters) ?? []).ToLookup(AllocationOptions.IsOfGovernance);
            var draft = NewDraft(context.Arguments.GetRequiredValue(chainId), changes[false]) with
            {
                Tokens = tokens.Read(context, [.. changes[true]]),
                VotingPower = context.Arguments.GetValue(power) ?? GenesisFile.ProofOfAuthority,
            };
            draft = engine.Apply(draft, context.Arguments);
            if (draft is { VotingPower: not GenesisFile.ProofOfAuthority, Tokens: null }) throw AllocationOptions.NeedsAccount();
            var file = shared.WriteDraft(draft);
            if (draft.Tokens is { } allocation) Payees.WarnOfUnregistered(context.Terminal, allocation);
            context.Terminal.ShowLine(
                new { chainId = draft.ChainId, draftHash = $"{draft.Hash}", file }, $"{file}: draft of {draft.ChainId}, hash {draft.Hash}");
            context.Terminal.Remark($"Next, each operator gets the folder and runs: vivim genesis add-validator NAME --address ADDRESS");
        });
    }

    private static Command AddValidator(CommandRunner vivim)
    {
        var name = new Argument<string>("NAME") { Description = "Your name among the operators" };
        var addresses = new Option<string[]>("--address")
        {
            Description = "Where others reach your node, e.g. /dns4/example.org/tcp/4001, or onion for its onion service. "
                + "In a cluster, NODE=ADDRESS. May be repeated",
            HelpName = "ADDRESS",
            Required = true,
        };
        var power = new Option<ulong>("--power")
        {
            Description = "The voting power that you ask for each of your validators",
            HelpName = "N",
            DefaultValueFactory = _ => 1,
        };
        var count = new Option<int?>("--validators")
        {
            Description = "How many validators you run. Without it, as many as the folder has, or one",
            HelpName = "N",
        };
        var command = new Command("add-validator", "Step 2, each operator: make keys, and write a signed entry")
        {
            name, addresses, Own, power, count,
        };
        return Run(vivim, command, (context, shared) =>
        {
            var given = context.Arguments;
            var request = EntryRequest.Parse(
                given.GetRequiredValue(name), given.GetValue(count), given.GetValue(power), given.GetRequiredValue(addresses));
            var founder = new Founder(given.GetRequiredValue(Own));
            var (entry, file) = founder.Enter(shared, request);
            context.Terminal.ShowLines(
                new { name = entry.Operator, file, validators = entry.Validators, addresses = entry.Addresses },
                [
                    $"{file}: entry of {entry.Operator} for {entry.ChainId}",
                    .. entry.Validators.Select(PrintableLine (validator) => $"  validator {validator.Key}, power {validator.Power}"),
                    .. entry.Addresses.Select(PrintableLine (address) => $"  address {address}"),
                ]);
            context.Terminal.Remark($"Next, send that file to the party that collects the entries, who runs: vivim genesis build");
        });
    }

    private static Command Build(CommandRunner vivim) =>
        Run(vivim, new("build", "Step 3, one party: make the genesis and the peers file from the entries"), (context, shared) =>
        {
            var ceremony = shared.ReadCeremony();
            Require(context, ceremony.Problems);
            var (genesis, peers) = ceremony.Build();
            Show(context, ceremony, genesis, shared.WriteGenesis(genesis, peers), "genesis");
            context.Terminal.Remark($"Next, each operator gets the folder and runs: vivim genesis sign");
        });

    private static Command Sign(CommandRunner vivim) =>
        Run(vivim, new("sign", "Step 4, each operator: verify the genesis and your entry, and sign") { Own }, (context, shared) =>
        {
            var founder = new Founder(context.Arguments.GetRequiredValue(Own));
            var (own, ceremony, genesis) = (founder.RequireEntry(), shared.ReadCeremony(), shared.ReadGenesis());
            Require(context, [.. ceremony.CheckOwnEntry(own), .. ceremony.CheckGenesis(genesis)]);
            Show(context, ceremony, genesis, shared.WriteSignature(own.Operator, founder.Sign(genesis)), $"signature of {own.Operator}");
            context.Terminal.Remark($"Next, send that file to all operators. Once all have signed: vivim genesis check --install FOLDER");
        });

    private static Command Check(CommandRunner vivim)
    {
        var install = new Option<string?>("--install")
        {
            Description = "If all is well, put the genesis and the peers file into this data folder or network folder",
            HelpName = "FOLDER",
        };
        return Run(vivim, new("check", "Step 5, everybody: verify the genesis, entries and signatures") { install }, (context, shared) =>
        {
            var founder = context.Arguments.GetValue(install) is { } folder ? new Founder(folder) : null;
            var (own, ceremony, genesis) = (founder?.ReadEntry(), shared.ReadCeremony(), shared.ReadGenesis());
            Require(context, [.. own is null ? [] : ceremony.CheckOwnEntry(own), .. ceremony.CheckGenesis(genesis)]);
            Require(context, ceremony.CheckSignatures(genesis, shared.ReadSignatures()));
            // Nobody signs the ceremony's peers file, so the installed one comes from the entries.
            var file = founder?.Install(genesis, ceremony.Build().Peers) ?? shared.GenesisPath;
            Show(context, ceremony, genesis, file, "fully signed genesis");
            context.Terminal.Remark($"Compare the hash with the other operators, over a channel that you trust.");
            if (founder is null) return;
            if (own is null) context.Terminal.Remark($"That folder has no entry, so its node starts with no validator of this genesis.");
            context.Terminal.Remark($"Then start your node on that folder. For a cluster, first run: vivim node init");
        });
    }

    private static Command Run(CommandRunner vivim, Command command, Action<CommandContext, CeremonyFolder> body)
    {
        command.Options.Add(Shared);
        return vivim.Run(command, (context, _) =>
        {
            body(context, new CeremonyFolder(context.Arguments.GetRequiredValue(Shared)));
            return Task.FromResult(ExitCodes.Success);
        });
    }

    private static GenesisDraft NewDraft(string chainId, IEnumerable<string> changes)
    {
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        var json = JsonNode.Parse(new GenesisDraft { ChainId = chainId, Time = now, RulesVersion = ExecutionRules.Newest }.ToJson())!;
        var parameters = json["parameters"]!.AsObject();
        // The JSON leaves out a price of 0.
        parameters["registrationWorkBits"] = 0;
        foreach (var change in changes)
        {
            if (change.Split('=') is not [var name, var text] || !parameters.ContainsKey(name)
                || !uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value))
                throw new CommandFailedException(
                    "BAD_PARAMETER", $"'{change}' is not NAME=NUMBER with one of: {string.Join(", ", parameters.Select(p => p.Key))}");
            parameters[name] = value;
        }

        return GenesisDraft.FromJson(System.Text.Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    private static void Require(CommandContext context, IReadOnlyList<CeremonyProblem> problems)
    {
        if (problems.Count == 0) return;
        var rows = problems.Select(p => new { reason = UpperSnakeCase.Of($"{p.Fault}"), subject = p.Subject, message = p.Message });
        context.Terminal.ShowLines(new { problems = rows }, [.. rows.Select(PrintableLine (row) => $"{row.reason}: {row.message}")]);
        throw new CommandFailedException(
            "CEREMONY_REFUSED", $"the ceremony has {problems.Count} {(problems.Count == 1 ? "problem" : "problems")}; nothing was written");
    }

    private static void Show(CommandContext context, Ceremony ceremony, GenesisFile genesis, string file, string content)
    {
        var (hash, total) = ($"{genesis.Hash}", genesis.ValidatorSet.TotalPower);
        var operators = ceremony.Entries.Select(entry => new
        {
            name = entry.Operator,
            validators = entry.Validators.Count,
            power = entry.Validators.Aggregate(0UL, (sum, validator) => sum + validator.Power),
        }).ToList();
        context.Terminal.Show(new { chainId = genesis.ChainId, genesisHash = hash, file, operators }, page =>
        {
            page.Line($"{file}: {content}, chain {genesis.ChainId}, hash {hash}");
            foreach (var one in operators)
            {
                var warning = 3 * one.power >= total && genesis.Work is null ? ", can stop the chain alone" : "";
                page.Line($"  {one.name}: validators {one.validators}, power {one.power} of {total}{warning}");
            }

            if (genesis.Work is { } work) page.Line($"  blocks are mined, and final at a depth of {work.FinalityDepth}");
            if (genesis.Tokens is not { } tokens) return;
            if (genesis.VotingPower != GenesisFile.ProofOfAuthority) page.Line($"  the voting power is by {genesis.VotingPower}");
            page.Line($"  the treasury gets {TokenAmount.Format(tokens.Treasury)}");
            PowerWarnings.ShowFirstStakes(page, genesis, tokens);
            foreach (var (recipient, amount) in tokens.Payments) page.Line($"  {recipient} gets {TokenAmount.Format(amount)}");
        });
    }
}

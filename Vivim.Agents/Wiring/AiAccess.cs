using Vivim.Agents.Ai.Budgets;
using Vivim.Agents.Ai.Keys;
using Vivim.Agents.Ai.ToolServers;
using Vivim.Agents.Ai.Turns;
using Vivim.Agents.Ai.Workers;

namespace Vivim.Agents.Wiring;

/// <summary>What agents use of the part <c>ai</c>.</summary>
internal sealed record AiAccess(ModelAccess Models, AiRequests Requests, ToolShelf Tools, ApiKeys Keys, KeyLedger Ledger);

namespace Vivim.Gateway.Logging;

/// <summary>
/// Makes every logger of the node, whoever asks for one. What repeats itself is counted by <see cref="RepeatedRecords"/>, and the counts
/// are logged in its place.
/// </summary>
internal sealed class SparingLoggerFactory : ILoggerFactory
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(5);

    private readonly ILoggerFactory inner;
    private readonly TimeProvider clock;
    private readonly long begun;
    private readonly RepeatedRecords repeated = new();
    private readonly ITimer timer;

    /// <param name="inner">Owned.</param>
    public SparingLoggerFactory(ILoggerFactory inner, TimeProvider clock)
    {
        this.inner = inner;
        this.clock = clock;
        begun = clock.GetTimestamp();
        timer = clock.CreateTimer(_ => Tell(repeated.TakeDue), null, LookInterval, LookInterval);
    }

    private TimeSpan Now => clock.GetElapsedTime(begun);

    public ILogger CreateLogger(string categoryName) => new SparingLogger(this, categoryName, inner.CreateLogger(categoryName));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
        timer.Dispose();
        Tell(repeated.TakeAll);
        inner.Dispose();
    }

    private bool Admit(LogKind kind, string message)
    {
        lock (repeated) return repeated.Admit(kind, message, Now);
    }

    private void Tell(Func<TimeSpan, IReadOnlyList<RepeatedRecord>> take)
    {
        IReadOnlyList<RepeatedRecord> taken;
        lock (repeated) taken = take(Now);
        foreach (var (kind, count, message, within) in taken)
        {
            var category = kind.Category.Length > 0 ? kind.Category : typeof(SparingLoggerFactory).FullName!;
            inner.CreateLogger(category)
                .Log(kind.Level, "{Count:N0} times more in the last {Seconds:N0} s: {Message}", count, within.TotalSeconds, message);
        }
    }

    private sealed class SparingLogger(SparingLoggerFactory factory, string category, ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (!inner.IsEnabled(logLevel)) return;
            if (logLevel >= LogLevel.Warning || exception is not null)
            {
                var failure = exception?.GetBaseException().GetType().FullName ?? "";
                var kind = new LogKind(category, logLevel, TemplateOf(state), failure, eventId.Name);
                if (!factory.Admit(kind, formatter(state, exception))) return;
            }

            inner.Log(logLevel, eventId, state, exception, formatter);
        }

        /// <summary>The logging framework puts it last.</summary>
        private static string TemplateOf<TState>(TState state) =>
            state is IReadOnlyList<KeyValuePair<string, object?>> { Count: > 0 } items
            && items[^1] is { Key: LogReading.Template, Value: string template } ? template : "";
    }
}

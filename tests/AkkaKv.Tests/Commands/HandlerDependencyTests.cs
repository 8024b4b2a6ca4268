using System.Reflection;
using AkkaKv.Commands;
using AkkaKv.Commands.Handlers;
using AkkaKv.Engine;

namespace AkkaKv.Tests.Commands;

/// <summary>A handler's constructor and <see cref="CommandContext"/> show all that it can use.</summary>
public sealed class HandlerDependencyTests
{
    private const BindingFlags Declared = BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public
        | BindingFlags.NonPublic;

    [Fact]
    public void No_handler_receives_the_engine()
    {
        Type[] tables = [typeof(DataTypeHandlers), typeof(ServerHandlers), typeof(ModuleHandlers)];
        Type[] handlers =
        [
            .. typeof(BuiltInCommands).Assembly.GetTypes().Where(type => type.Namespace?.StartsWith(tables[0].Namespace!, StringComparison.Ordinal) == true
                && !tables.Contains(type.DeclaringType ?? type) && !type.IsSubclassOf(typeof(EngineModule))),
        ];

        Assert.NotEmpty(handlers);
        Assert.DoesNotContain(handlers, type => type.GetMembers(Declared).OfType<MethodBase>().SelectMany(method => method.GetParameters())
            .Any(parameter => parameter.ParameterType == typeof(CommandEngine)));
    }

    [Fact]
    public void No_part_of_the_engine_hands_out_the_engine() => Assert.DoesNotContain(
        typeof(CommandEngine).Assembly.GetTypes().SelectMany(type => type.GetMethods(Declared)),
        method => !method.IsPrivate && method.ReturnType == typeof(CommandEngine));
}
